<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <!-- No parent: importing this BOM manages only Raftwire's own versions. -->
  <groupId>io.raftwire</groupId>
  <artifactId>raftwire-bom</artifactId>
  <version>0.1.0</version>
  <packaging>pom</packaging>
  <name>Raftwire BOM</name>
  <description>The versions of Raftwire's modules that go together</description>
  <url>${release.url}</url>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0</url>
    </license>
  </licenses>
  <developers>
    <developer>
      <name>The Raftwire Authors</name>
    </developer>
  </developers>
  <scm>
    <url>${release.url}</url>
    <connection>${release.scm}</connection>
  </scm>

  <properties>
    <release.url />
    <release.scm />
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.raftwire</groupId>
        <artifactId>raftwire-transport</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.raftwire</groupId>
        <artifactId>raftwire-raft</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.raftwire</groupId>
        <artifactId>raftwire-storage</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.raftwire</groupId>
        <artifactId>raftwire-client</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.raftwire</groupId>
        <artifactId>raftwire-json</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.raftwire</groupId>
        <artifactId>raftwire-node</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.raftwire</groupId>
        <artifactId>raftwire-testing</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.raftwire</groupId>
        <artifactId>raftwire-reactor-http</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.raftwire</groupId>
        <artifactId>raftwire-metrics</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.raftwire</groupId>
        <artifactId>raftwire-spring-boot-starter</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.raftwire</groupId>
        <artifactId>raftwire-etcd-test</artifactId>
        <version>${project.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <!-- So that mvn spotless:apply finds it here, too. -->
        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>3.11.0</version>
        </plugin>
      </plugins>
    </pluginManagement>
  </build>

  <!-- As in the root POM. -->
  <profiles>
    <profile>
      <id>release</id>
      <properties>
        <altDeploymentRepository>local::file:${maven.multiModuleProjectDirectory}/target/repository</altDeploymentRepository>
      </properties>
      <build>
        <plugins>
          <!-- Writes the releaser's addresses into the deployed POM. -->
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>flatten-maven-plugin</artifactId>
            <version>1.7.3</version>
            <configuration>
              <flattenMode>ossrh</flattenMode>
              <outputDirectory>${project.build.directory}</outputDirectory>
              <updatePomFile>true</updatePomFile>
              <pomElements>
                <dependencyManagement>expand</dependencyManagement>
              </pomElements>
            </configuration>
            <executions>
              <execution>
                <phase>post-integration-test</phase>
                <goals>
                  <goal>flatten</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- Signs what is deployed: mvn -Prelease deploy -Dgpg.keyname=KEY -->
    <profile>
      <id>sign</id>
      <activation>
        <property>
          <name>gpg.keyname</name>
        </property>
      </activation>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-gpg-plugin</artifactId>
            <version>3.2.8</version>
            <executions>
              <execution>
                <goals>
                  <goal>sign</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
