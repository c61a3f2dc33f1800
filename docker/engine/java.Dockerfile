# Replaces eclipse-temurin in tests without a registry.
FROM scratch
ADD debian.tar /
COPY jdk /opt/jdk
ENV PATH=/opt/jdk/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
