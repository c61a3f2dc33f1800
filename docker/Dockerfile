# Container image of Topoxy. Contains a minimal Java runtime, an archive of loaded classes for a fast start, and the C
# library. To build and run it, see docker/README.md.

# "source" builds the distribution with Maven. "target" copies proxy-app/target/topoxy-*.tar.gz.
ARG DISTRIBUTION=source
ARG MAVEN_BASE=maven:3.9-eclipse-temurin-25
ARG JAVA_BASE=eclipse-temurin:25-jdk-noble
# "bare" only contains the C library. You can use any other base that has glibc.
ARG RUNTIME_BASE=bare

# The distribution is the same for all platforms, so it is compiled once and without emulation.
FROM --platform=${BUILDPLATFORM} ${MAVEN_BASE} AS source
# The build context has no .git, from which Maven would read the commit.
ARG REVISION=unknown
WORKDIR /src
COPY . .
RUN --mount=type=cache,target=/root/.m2/repository \
    rm -f proxy-app/target/topoxy-*.tar.gz \
    && mvn -B -q -ntp -DskipTests -Dtopoxy.commit="${REVISION}" package \
    && mkdir /distribution && cp proxy-app/target/topoxy-*.tar.gz /distribution/

FROM scratch AS target
COPY proxy-app/target/topoxy-*.tar.gz /distribution/

FROM ${DISTRIBUTION} AS distribution

# Runs without emulation, because newer versions of tar fail in older emulators.
FROM --platform=${BUILDPLATFORM} ${JAVA_BASE} AS unpacked
RUN --mount=type=bind,from=distribution,source=/distribution,target=/distribution \
    mkdir /opt/topoxy && tar -xzf /distribution/topoxy-*.tar.gz -C /opt/topoxy --strip-components=1 --no-same-owner

FROM ${JAVA_BASE} AS build
# java.sql and java.xml are for plugins. --ignore-modified-runtime allows base images with additional CA certificates.
RUN --mount=type=bind,source=docker/options,target=/options \
    --mount=type=bind,source=proxy-app/src/main/dist/lib/options,target=/defaults \
    jlink --output /opt/java --strip-java-debug-attributes --no-header-files --no-man-pages \
        --ignore-modified-runtime --add-modules "$(cat /options/modules)" \
        --add-options "$(grep -h '^-' /defaults/default /options/jvm | paste -sd' ' -)"
COPY --from=unpacked /opt/topoxy /opt/topoxy
WORKDIR /opt/topoxy
# Removes native libraries for other processors, start scripts, documentation and the Maven repository.
RUN case "$(uname -m)" in x86_64) other=aarch_64 ;; aarch64) other=x86_64 ;; *) other=none ;; esac \
    && rm -rf bin config docker docs examples helm maven README.md CHANGELOG.md CONTRIBUTING.md lib/native/*"$other"* \
    && mkdir -p plugins /data
# Creates an archive of loaded classes, like bin/share-classes. An archive is only valid for one class path, so the order
# of the jars is saved. It must contain no machine code, which could use instructions that the processor of a node lacks.
RUN { printf -- '-Dtopoxy.home=/opt/topoxy\n-Djava.library.path=/opt/topoxy/lib/native\n-cp\n'; \
      find /opt/topoxy/lib -maxdepth 1 -name '*.jar' | sort | paste -sd: -; } > /tmp/java-options \
    && /opt/java/bin/java -XX:+UnlockDiagnosticVMOptions -XX:+IgnoreUnrecognizedVMOptions -XX:-AOTRecordTraining \
        -XX:AOTMode=record -XX:AOTConfiguration=/tmp/seen -Xlog:disable \
        @/tmp/java-options dev.topoxy.app.startup.CdsTrainingRun \
    && /opt/java/bin/java -XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching -XX:-AOTStubCaching \
        -XX:AOTMode=create -XX:AOTConfiguration=/tmp/seen -XX:AOTCache=lib/topoxy.aot -Xlog:disable @/tmp/java-options \
    && { printf -- '-XX:AOTCache=/opt/topoxy/lib/topoxy.aot\n-Xlog:aot=off\n-Xlog:cds=off\n'; cat /tmp/java-options; \
         echo dev.topoxy.app.Topoxy; } > topoxy \
    && chmod -R a+rX,go-w /opt/topoxy /opt/java
# Copies the libraries that Java and Topoxy are linked to, their license, the package record that vulnerability scanners
# read, and a locale. Without one, Java damages the arguments, variables and file names that are not ASCII.
RUN mkdir -p /bare/etc /bare/tmp /bare/usr/lib/locale /bare/var/lib/dpkg/status.d \
    && find /opt/java/bin/java /opt/java/lib /opt/topoxy/lib/native \( -name '*.so' -o -name java \) -exec ldd {} + \
        | sed -n -e 's/.*=> \(\/[^ ]*\) .*/\1/p' -e 's/^[[:space:]]*\(\/[^ ]*ld-[^ ]*\) .*/\1/p' \
        | grep -v '^/opt/' | sort -u \
        | while read -r library; do mkdir -p "/bare${library%/*}" && cp -L "$library" "/bare$library"; done \
    && if command -v dpkg-query > /dev/null; then dpkg-query -s libc6 > /bare/var/lib/dpkg/status.d/libc6; fi \
    && for text in /usr/share/doc/libc6/copyright /usr/share/common-licenses/LGPL-2.1; do \
        if [ -f "$text" ]; then cp -L --parents "$text" /bare; fi; done \
    && cp -RL /usr/lib/locale/C.* /bare/usr/lib/locale/ \
    && cp -L /etc/os-release /bare/etc/os-release \
    && printf 'hosts: files dns\n' > /bare/etc/nsswitch.conf \
    && printf 'root:x:0:0::/:\ntopoxy:x:65532:65532::/tmp:\n' > /bare/etc/passwd \
    && printf 'root:x:0:\ntopoxy:x:65532:\n' > /bare/etc/group \
    && chmod 1777 /bare/tmp

FROM scratch AS bare
COPY --from=build /bare /

FROM ${RUNTIME_BASE}
ARG VERSION=unknown
ARG REVISION=unknown
ARG CREATED=unknown
LABEL org.opencontainers.image.title="Topoxy" \
      org.opencontainers.image.description="A Kafka proxy that adds topology descriptions (KIP-1331), and monitors Streams applications" \
      org.opencontainers.image.licenses="Apache-2.0" \
      org.opencontainers.image.version="${VERSION}" \
      org.opencontainers.image.revision="${REVISION}" \
      org.opencontainers.image.created="${CREATED}"
COPY --from=build /opt/java /opt/java
COPY --from=build /opt/topoxy /opt/topoxy
# For the default description store. Docker gives a new volume at this path the same owner.
COPY --from=build --chown=65532:65532 /data /opt/topoxy/data
ENV PATH=/opt/java/bin LANG=C.UTF-8
WORKDIR /opt/topoxy
USER 65532:65532
EXPOSE 19092 9190
HEALTHCHECK --interval=30s --timeout=10s --start-period=10s CMD ["java", "@topoxy", "health", "--probe", "live"]
STOPSIGNAL SIGTERM
ENTRYPOINT ["java", "@topoxy"]
