# Replaces maven in tests without a registry. The build context is Maven with a copy of the local repository.
FROM eclipse-temurin:25-jdk-noble
COPY . /opt/maven
ENV PATH=/opt/maven/bin:$PATH
