package dev.themisdb.directory;

import dev.themisdb.client.CreateIndexOptions;
import dev.themisdb.client.Database;
import dev.themisdb.client.DocumentCollection;
import dev.themisdb.client.Themis;
import java.util.List;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

/** A user directory on Spring Boot. */
@SpringBootApplication
public class DirectoryApplication {

  public static void main(String[] args) {
    SpringApplication.run(DirectoryApplication.class, args);
  }

  /** One database serves the whole application; Spring closes it on shutdown. */
  @Bean
  Database themis(@Value("${themis.url}") String url) {
    return Themis.connect(url);
  }

  /** Creates the collection and its indexes if they are missing. */
  @Bean
  DocumentCollection<User> users(Database db) {
    DocumentCollection<User> users = db.collection("users", User.class);
    users.createIndex(List.of("email"), CreateIndexOptions.builder().unique(true).build());
    users.createIndex(List.of("number"));
    return users;
  }
}
