<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.torc</groupId>
    <artifactId>torc-beside</artifactId>
    <version>${revision}</version>
  </parent>
  <artifactId>torc-beside-format</artifactId>
  <packaging>pom</packaging>
  <name>Torc: beside-format</name>

  <build>
    <plugins>
      <plugin>
        <groupId>net.revelc.code.formatter</groupId>
        <artifactId>formatter-maven-plugin</artifactId>
        <configuration>
          <skipJavaFormatting>${beside.skip}</skipJavaFormatting>
          <directories>
            <directory>${checkout}</directory>
          </directories>
          <includes>
            <include>*/src/*/java/**/*.java</include>
            <include>*/*/src/*/java/dev/**/*.java</include>
          </includes>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
