"""A webhook that does to a pod what Istio does without native sidecars: it adds its proxy as a regular container, and
points the startup probe of the first init container at it. Arguments: port, certificate, key."""
import base64
import http.server
import json
import ssl
import sys

PATCH = [
    {"op": "add", "path": "/spec/containers/-", "value": {"name": "istio-proxy", "image": "proxy"}},
    {"op": "replace", "path": "/spec/initContainers/0/startupProbe/httpGet", "value": {"path": "/app-health", "port": 15020}},
]


class Webhook(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        review = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        review["response"] = {
            "uid": review.pop("request")["uid"],
            "allowed": True,
            "patchType": "JSONPatch",
            "patch": base64.b64encode(json.dumps(PATCH).encode()).decode(),
        }
        body = json.dumps(review).encode()
        self.send_response(200)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


server = http.server.HTTPServer(("127.0.0.1", int(sys.argv[1])), Webhook)
tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
tls.load_cert_chain(sys.argv[2], sys.argv[3])
server.socket = tls.wrap_socket(server.socket, server_side=True)
print("listening", flush=True)
server.serve_forever()
