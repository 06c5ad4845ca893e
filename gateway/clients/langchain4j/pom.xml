<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.vecraft</groupId>
    <artifactId>vecraft</artifactId>
    <version>${revision}</version>
    <relativePath>../../../pom.xml</relativePath>
  </parent>
  <artifactId>vecraft-langchain4j</artifactId>
  <name>Vecraft: the embedding store for LangChain4j</name>
  <properties>
    <duplicate.classes.phase>validate</duplicate.classes.phase>
    <!-- Programs that use the store may be older than the server. -->
    <maven.compiler.release>17</maven.compiler.release>
    <!-- The tests start a server. -->
    <maven.compiler.testRelease>25</maven.compiler.testRelease>
    <compiler.modules>java.net.http</compiler.modules>
  </properties>
  <dependencies>
    <dependency><groupId>io.vecraft</groupId><artifactId>vecraft-client</artifactId></dependency>
    <dependency><groupId>dev.langchain4j</groupId><artifactId>langchain4j-core</artifactId></dependency>
    <dependency><groupId>dev.langchain4j</groupId><artifactId>langchain4j-core</artifactId><version>${langchain4j.version}</version><classifier>tests</classifier><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- The installed POM has no parent, as that of the client. The plugins run in this order. -->
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>flatten-maven-plugin</artifactId>
        <version>1.10.2</version>
        <configuration>
          <flattenMode>ossrh</flattenMode>
          <outputDirectory>${project.build.directory}</outputDirectory>
        </configuration>
        <executions><execution><id>pom</id><phase>install</phase><goals><goal>flatten</goal></goals></execution></executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-install-plugin</artifactId>
        <executions>
          <execution><id>default-install</id><phase>none</phase></execution>
          <execution><id>flattened</id><phase>install</phase><goals><goal>install</goal></goals></execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- Whoever only installs the store does not have to build the server. -->
    <profile>
      <id>tests</id>
      <activation><property><name>!maven.test.skip</name></property></activation>
      <dependencies>
        <dependency><groupId>io.vecraft</groupId><artifactId>vecraft-program</artifactId><scope>test</scope></dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
