<?xml version="1.0" encoding="UTF-8"?>
<!-- Only fixes the versions of the libraries. The applications run from their source files. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.paxoskv</groupId>
  <artifactId>programs</artifactId>
  <version>0</version>
  <packaging>pom</packaging>
  <properties>
    <lettuce.version>6.5.5.RELEASE</lettuce.version>
  </properties>
  <profiles>
    <!-- Lettuce 7 has other defaults in cluster mode, and Spring's cache runs on it. -->
    <profile>
      <id>lettuce-7</id>
      <properties>
        <lettuce.version>7.9.0.RELEASE</lettuce.version>
      </properties>
      <dependencies>
        <dependency>
          <groupId>org.springframework.data</groupId>
          <artifactId>spring-data-redis</artifactId>
          <version>4.1.4</version>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
  <dependencies>
    <dependency>
      <groupId>org.redisson</groupId>
      <artifactId>redisson</artifactId>
      <version>4.8.0</version>
    </dependency>
    <dependency>
      <groupId>redis.clients</groupId>
      <artifactId>jedis</artifactId>
      <version>5.2.0</version>
    </dependency>
    <dependency>
      <groupId>io.lettuce</groupId>
      <artifactId>lettuce-core</artifactId>
      <version>${lettuce.version}</version>
    </dependency>
    <!-- Lettuce needs these to set TCP_USER_TIMEOUT. -->
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-transport-native-epoll</artifactId>
      <version>4.2.18.Final</version>
      <classifier>linux-x86_64</classifier>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-transport-native-epoll</artifactId>
      <version>4.2.18.Final</version>
      <classifier>linux-aarch_64</classifier>
    </dependency>
  </dependencies>
</project>
