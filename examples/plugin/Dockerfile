# Topoxy's image with the plugin. Run "mvn package" first.
ARG TOPOXY_IMAGE=localhost/topoxy:latest
FROM ${TOPOXY_IMAGE}
COPY target/directory-plugin.jar /opt/topoxy/plugins/
