<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.torc</groupId>
    <artifactId>torc</artifactId>
    <version>${revision}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>torc-commands</artifactId>
  <name>Torc: commands</name>

  <dependencies>
    <dependency>
      <groupId>dev.torc</groupId>
      <artifactId>torc-protocol</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.torc</groupId>
      <artifactId>torc-script</artifactId>
    </dependency>
    <dependency>
      <!-- The regular expressions of JSON paths. As in Redis, their time is linear. -->
      <groupId>com.google.re2j</groupId>
      <artifactId>re2j</artifactId>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <skip>${beside.active}</skip>
        </configuration>
      </plugin>
      <plugin>
        <!-- The simulation and compat-tests use the keyspace in memory. -->
        <groupId>org.apache.maven.plugins</groupId>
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
