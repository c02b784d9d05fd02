<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.raftwire</groupId>
    <artifactId>raftwire-core-parent</artifactId>
    <version>0.3.0</version>
  </parent>
  <artifactId>raftwire-testkit</artifactId>
  <name>Raftwire Test Kit</name>
  <description>Free ports, a TCP proxy, retries and requests for Raftwire's own tests. It is not released.</description>

  <properties>
    <forkCount>1</forkCount>
  </properties>

  <dependencies>
    <!-- Only Retries and GroupRequests need it, and the transport's tests run without a client. -->
    <dependency>
      <groupId>io.raftwire</groupId>
      <artifactId>raftwire-client</artifactId>
      <optional>true</optional>
    </dependency>
  </dependencies>
</project>
