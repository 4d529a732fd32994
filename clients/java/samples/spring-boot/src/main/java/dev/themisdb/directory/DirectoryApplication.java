package dev.themisdb.directory;

import dev.themisdb.client.CollectionHandle;
import dev.themisdb.client.CollectionSettings;
import dev.themisdb.client.CreateIndexOptions;
import dev.themisdb.client.DatetimeFormat;
import dev.themisdb.client.ThemisClient;
import dev.themisdb.client.TypedCollection;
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

  /** One client serves the whole application; Spring closes it on shutdown. */
  @Bean
  ThemisClient themis(@Value("${themis.url}") List<String> urls) {
    return ThemisClient.builder()
        .endpoints(urls)
        .namespace("directory")
        .datetimes(DatetimeFormat.MILLISECONDS)
        .build();
  }

  /** Creates the collection and its indexes if they are missing. */
  @Bean
  TypedCollection<User> users(ThemisClient db) {
    CollectionHandle users = db.collection("users");
    users.create("document", CollectionSettings.builder().existOk(true).build());
    users.createIndex(List.of("email"), CreateIndexOptions.builder().unique(true).build());
    users.createIndex(List.of("number"));
    return users.as(User.class);
  }
}
