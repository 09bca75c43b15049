<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.torc</groupId>
    <artifactId>torc</artifactId>
    <version>${revision}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>torc-beside</artifactId>
  <packaging>pom</packaging>
  <name>Torc: beside</name>

  <!--
    Maven starts a module only after the tests of the modules that it needs, and javac uses one core. No module needs
    the modules below, so their checks run on the other core. They have no source of their own.
  -->
  <modules>
    <module>format</module>
    <module>commands</module>
    <module>cluster</module>
  </modules>

  <properties>
    <checkout>${maven.multiModuleProjectDirectory}</checkout>
    <maven.install.skip>true</maven.install.skip>
  </properties>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <artifactId>maven-surefire-plugin</artifactId>
          <configuration>
            <skip>${beside.skip}</skip>
            <failIfNoTests>true</failIfNoTests>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>
  </build>
</project>
