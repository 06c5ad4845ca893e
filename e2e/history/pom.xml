<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.vecraft</groupId>
    <artifactId>vecraft</artifactId>
    <version>${revision}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>vecraft-history</artifactId>
  <name>Vecraft: histories</name>
  <description>For tests alone: clients that record what they are told by running servers, and checkers of such histories</description>
  <properties>
    <duplicate.classes.phase>validate</duplicate.classes.phase>
  </properties>
  <dependencies>
    <!-- The messages of gRPC are the gateway's. -->
    <dependency><groupId>io.vecraft</groupId><artifactId>vecraft-edge</artifactId></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>compile</scope></dependency>
  </dependencies>
</project>
