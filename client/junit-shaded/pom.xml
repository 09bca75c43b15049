<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.torc</groupId>
    <artifactId>torc</artifactId>
    <version>${revision}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>torc-junit-shaded</artifactId>
  <name>Torc: junit-shaded</name>
  <description>Real nodes inside a test of JUnit 5 or 6, on the Vert.x and Netty of torc-client-shaded.</description>
  <properties>
    <!-- The same as in torc-junit. -->
    <junit.version>5.14.5</junit.version>
  </properties>
  <dependencies>
    <dependency>
      <groupId>dev.torc</groupId>
      <artifactId>torc-junit</artifactId>
      <version>${project.version}</version>
      <!-- This jar contains it, so users do not get it. -->
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>dev.torc</groupId>
      <artifactId>torc-client-shaded</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>dev.torc</groupId>
      <artifactId>torc-engine</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.torc</groupId>
      <artifactId>torc-script</artifactId>
    </dependency>
    <dependency>
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-registry-prometheus</artifactId>
    </dependency>
    <dependency>
      <groupId>org.hdrhistogram</groupId>
      <artifactId>HdrHistogram</artifactId>
    </dependency>
    <dependency>
      <groupId>com.typesafe</groupId>
      <artifactId>config</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-api</artifactId>
    </dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <artifactId>maven-shade-plugin</artifactId>
        <configuration>
          <artifactSet>
            <includes>
              <include>dev.torc:torc-junit</include>
              <include>dev.torc:torc-verticles</include>
              <include>io.vertx:vertx-micrometer-metrics</include>
              <include>io.netty:netty-transport-classes-epoll</include>
              <include>org.webjars.npm:uplot</include>
            </includes>
          </artifactSet>
        </configuration>
      </plugin>
      <plugin>
        <!-- There is no src/main, so javac would warn of a missing target/classes. -->
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <compilerArgs combine.children="append">
            <arg>-Xlint:-path</arg>
          </compilerArgs>
        </configuration>
      </plugin>
      <plugin>
        <!-- The test builds the examples from the jars of all modules. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <maven.home>${maven.home}</maven.home>
            <maven.repository>${settings.localRepository}</maven.repository>
            <!-- The tests of other modules use none of these ports. -->
            <torc.test.ports>30100-31699</torc.test.ports>
            <torc.version>${project.version}</torc.version>
          </systemPropertyVariables>
        </configuration>
        <executions>
          <execution>
            <id>default-test</id>
            <phase>integration-test</phase>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
