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
  <artifactId>vecraft-server</artifactId>
  <name>Vecraft: the single node and the processes of a cluster</name>
  <dependencies>
    <dependency><groupId>io.vecraft</groupId><artifactId>vecraft-edge</artifactId></dependency>
    <dependency><groupId>io.vecraft</groupId><artifactId>vecraft-qdrant</artifactId></dependency>
    <dependency><groupId>io.vecraft</groupId><artifactId>vecraft-mcp</artifactId></dependency>
    <dependency><groupId>io.vecraft</groupId><artifactId>vecraft-console</artifactId></dependency>
    <dependency><groupId>io.vecraft</groupId><artifactId>vecraft-control</artifactId></dependency>
    <dependency><groupId>io.vecraft</groupId><artifactId>vecraft-log</artifactId></dependency>
    <dependency><groupId>io.vecraft</groupId><artifactId>vecraft-archive</artifactId></dependency>
    <dependency><groupId>io.vecraft</groupId><artifactId>vecraft-cloud</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>io.opentelemetry</groupId><artifactId>opentelemetry-sdk-extension-autoconfigure</artifactId></dependency>
    <dependency><groupId>io.opentelemetry</groupId><artifactId>opentelemetry-exporter-otlp</artifactId></dependency>
  </dependencies>
</project>
