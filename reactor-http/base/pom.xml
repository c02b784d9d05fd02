<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.raftwire</groupId>
    <artifactId>raftwire-reactor-http-parent</artifactId>
    <version>0.3.0</version>
  </parent>
  <artifactId>raftwire-reactor-http-base</artifactId>
  <name>Raftwire Reactor HTTP Base</name>
  <description>The settings, TLS, dialling and the server that Raftwire's HTTP protocols share</description>

  <properties>
    <release.skip>false</release.skip>
    <forkCount>1</forkCount>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.raftwire</groupId>
      <artifactId>raftwire-transport</artifactId>
      <exclusions>
        <!-- All of Netty comes from Reactor Netty, so that a user's newer one replaces all of it. -->
        <exclusion>
          <groupId>io.netty</groupId>
          <artifactId>netty-buffer</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- The tests of other modules use this module's fixtures. -->
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <goals>
              <goal>test-jar</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
