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
  <artifactId>vecraft-storage</artifactId>
  <name>Vecraft: storage node</name>
  <dependencies>
    <dependency><groupId>io.vecraft</groupId><artifactId>vecraft-index</artifactId></dependency>
    <dependency><groupId>io.vecraft</groupId><artifactId>vecraft-journal-client</artifactId></dependency>
    <dependency><groupId>io.vecraft</groupId><artifactId>vecraft-log</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <!-- The server that stands still, for the tests of whoever reads. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions><execution><goals><goal>test-jar</goal></goals></execution></executions>
      </plugin>
      <plugin>
        <groupId>io.github.ascopes</groupId>
        <artifactId>protobuf-maven-plugin</artifactId>
        <configuration>
          <ignoreProjectDependencies>true</ignoreProjectDependencies>
          <importPaths><importPath>${project.basedir}/../../journal/common/src/main/protobuf</importPath></importPaths>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
