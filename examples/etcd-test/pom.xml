<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.raftwire</groupId>
    <artifactId>raftwire-examples</artifactId>
    <version>0.3.0</version>
  </parent>
  <artifactId>raftwire-etcd-test</artifactId>
  <name>Raftwire etcd for tests</name>
  <description>raftwire-etcd with its dependencies relocated, so that it conflicts with nothing in a test's class path</description>

  <properties>
    <release.skip>false</release.skip>
  </properties>

  <dependencies>
    <!-- Optional, so that users do not inherit what is already inside this jar. -->
    <dependency>
      <groupId>io.raftwire</groupId>
      <artifactId>raftwire-etcd</artifactId>
      <version>${project.version}</version>
      <optional>true</optional>
    </dependency>
    <!-- Not relocated: logs go to the project's own provider, of SLF4J 1.7 or 2. -->
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <!-- Not relocated: its native library refers to the classes by name. -->
    <dependency>
      <groupId>org.xerial</groupId>
      <artifactId>sqlite-jdbc</artifactId>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <!-- Otherwise a second build would relocate the first one's result again. -->
          <forceCreation>true</forceCreation>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-shade-plugin</artifactId>
        <executions>
          <execution>
            <id>runnable-jar</id>
            <configuration>
              <artifactSet>
                <excludes>
                  <exclude>org.slf4j:*</exclude>
                  <exclude>org.xerial:*</exclude>
                  <exclude>org.jspecify:*</exclude>
                  <exclude>com.google.code.findbugs:*</exclude>
                  <!-- Netty falls back to NIO. -->
                  <exclude>io.netty:netty-transport-native-epoll</exclude>
                </excludes>
              </artifactSet>
              <filters combine.children="append">
                <filter>
                  <artifact>*:*</artifact>
                  <excludes>
                    <exclude>io/raftwire/examples/etcd/cli/**</exclude>
                    <exclude>io/raftwire/testing/**</exclude>
                    <exclude>META-INF/io.netty.versions.properties</exclude>
                    <exclude>META-INF/*.kotlin_module</exclude>
                    <exclude>META-INF/jpms.args</exclude>
                    <exclude>META-INF/micrometer-*</exclude>
                    <exclude>META-INF/native-image/**</exclude>
                    <exclude>META-INF/proguard/**</exclude>
                    <exclude>META-INF/raftwire/**</exclude>
                    <exclude>META-INF/versions/**</exclude>
                    <exclude>**/*.proto</exclude>
                  </excludes>
                </filter>
              </filters>
              <transformers combine.self="override">
                <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer" />
                <!-- The license texts of the dependencies must stay with their classes. -->
                <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                  <resource>META-INF/LICENSE</resource>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                  <resource>META-INF/LICENSE.txt</resource>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                  <resource>META-INF/LICENSE.md</resource>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ApacheNoticeResourceTransformer">
                  <addHeader>false</addHeader>
                </transformer>
              </transformers>
              <relocations>
                <!-- The libraries too: the project under test may use its own version of them. -->
                <relocation>
                  <pattern>io.raftwire.</pattern>
                  <shadedPattern>io.raftwire.shaded.</shadedPattern>
                  <excludes>
                    <exclude>io.raftwire.examples.**</exclude>
                  </excludes>
                </relocation>
                <!-- The status page's chart library. -->
                <relocation>
                  <pattern>META-INF/resources/webjars/</pattern>
                  <shadedPattern>io/raftwire/shaded/webjars/</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>at.favre.</pattern>
                  <shadedPattern>io.raftwire.shaded.at.favre.</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>com.fasterxml.</pattern>
                  <shadedPattern>io.raftwire.shaded.com.fasterxml.</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>com.google.</pattern>
                  <shadedPattern>io.raftwire.shaded.com.google.</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>com.nimbusds.</pattern>
                  <shadedPattern>io.raftwire.shaded.com.nimbusds.</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>io.micrometer.</pattern>
                  <shadedPattern>io.raftwire.shaded.io.micrometer.</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>io.netty.</pattern>
                  <shadedPattern>io.raftwire.shaded.io.netty.</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>io.prometheus.</pattern>
                  <shadedPattern>io.raftwire.shaded.io.prometheus.</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>org.HdrHistogram.</pattern>
                  <shadedPattern>io.raftwire.shaded.org.HdrHistogram.</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>org.reactivestreams.</pattern>
                  <shadedPattern>io.raftwire.shaded.org.reactivestreams.</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>org.yaml.</pattern>
                  <shadedPattern>io.raftwire.shaded.org.yaml.</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>tools.jackson.</pattern>
                  <shadedPattern>io.raftwire.shaded.tools.jackson.</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>reactor.</pattern>
                  <shadedPattern>io.raftwire.shaded.reactor.</shadedPattern>
                </relocation>
              </relocations>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- This module has no sources of its own, so it publishes those of raftwire-etcd. -->
    <profile>
      <id>release</id>
      <properties>
        <etcd.sources>${project.basedir}/../etcd/src/main/java</etcd.sources>
      </properties>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-jar-plugin</artifactId>
            <executions>
              <execution>
                <id>sources</id>
                <goals>
                  <goal>jar</goal>
                </goals>
                <configuration>
                  <classifier>sources</classifier>
                  <classesDirectory>${etcd.sources}</classesDirectory>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-javadoc-plugin</artifactId>
            <configuration>
              <sourcepath>${etcd.sources}</sourcepath>
              <sourceFileIncludes>
                <include>io/raftwire/examples/etcd/*.java</include>
              </sourceFileIncludes>
              <additionalDependencies>
                <dependency>
                  <groupId>org.junit.jupiter</groupId>
                  <artifactId>junit-jupiter-api</artifactId>
                  <version>${junit.version}</version>
                </dependency>
              </additionalDependencies>
            </configuration>
          </plugin>
          <!-- Removes raftwire-etcd, which is not released, from the deployed POM. -->
          <plugin>
            <artifactId>maven-shade-plugin</artifactId>
            <configuration>
              <createDependencyReducedPom>true</createDependencyReducedPom>
              <dependencyReducedPomLocation>${project.build.directory}/reduced-pom.xml</dependencyReducedPomLocation>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
