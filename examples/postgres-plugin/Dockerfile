# Topoxy's image with the plugin and its libraries. Run "mvn package" first.
ARG TOPOXY_IMAGE
FROM ${TOPOXY_IMAGE}
COPY target/postgres /opt/topoxy/plugins/postgres
