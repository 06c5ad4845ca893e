<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.vecraft</groupId>
    <artifactId>vecraft</artifactId>
    <version>${revision}</version>
  </parent>
  <artifactId>vecraft-e2e</artifactId>
  <name>Vecraft: simulation and end-to-end tests</name>
  <description>Tests only: histories checked, the seeded simulation, processes that are killed</description>

  <dependencies>
    <dependency><groupId>io.vecraft</groupId><artifactId>vecraft-history</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.vecraft</groupId><artifactId>vecraft-program</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.vecraft</groupId><artifactId>vecraft-storage</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.vecraft</groupId><artifactId>vecraft-log</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.opentelemetry.proto</groupId><artifactId>opentelemetry-proto</artifactId><scope>test</scope></dependency>
  </dependencies>
  <profiles>
    <!-- A build without tests has no jar of them. -->
    <profile>
      <id>tests</id>
      <activation><property><name>!maven.test.skip</name></property></activation>
      <dependencies>
        <dependency><groupId>io.vecraft</groupId><artifactId>vecraft-log</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.vecraft</groupId><artifactId>vecraft-storage</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
