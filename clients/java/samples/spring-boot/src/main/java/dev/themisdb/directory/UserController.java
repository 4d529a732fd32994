package dev.themisdb.directory;

import dev.themisdb.client.Database;
import dev.themisdb.client.DocumentCollection;
import dev.themisdb.client.DocumentPage;
import dev.themisdb.client.Filters;
import dev.themisdb.client.FindOptions;
import dev.themisdb.client.Update;
import dev.themisdb.client.WriteOptions;
import jakarta.validation.Valid;
import jakarta.validation.constraints.Email;
import jakarta.validation.constraints.Max;
import jakarta.validation.constraints.Min;
import jakarta.validation.constraints.NotBlank;
import jakarta.validation.constraints.Positive;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PatchMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;

/** The HTTP routes of the directory. */
@RestController
class UserController {

  private static final long INITIAL_CREDITS = 100;

  record NewUser(
      @NotBlank String name,
      @NotBlank @Email String email,
      @Min(0) @Max(150) int age,
      @Nullable String phone) {}

  record UserPage(List<User> items, @Nullable String next) {}

  record Transfer(long sender, long recipient, @Positive int amount) {}

  private final Database db;
  private final DocumentCollection<User> users;

  UserController(Database db, DocumentCollection<User> users) {
    this.db = db;
    this.users = users;
  }

  @PostMapping("/users")
  @ResponseStatus(HttpStatus.CREATED)
  User create(@Valid @RequestBody NewUser body) {
    long number = db.nextValue("user_number");
    Instant now = Instant.now();
    User user =
        new User(
            number, body.name(), body.email(), body.age(), body.phone(), now, 0, INITIAL_CREDITS);
    users.put(number, user, WriteOptions.ifNew());
    return user;
  }

  @GetMapping("/users")
  UserPage list(
      @RequestParam(defaultValue = "0") int minAge,
      @RequestParam(defaultValue = "20") @Min(1) @Max(100) int limit,
      @RequestParam(required = false) String after) {
    FindOptions newestFirst =
        FindOptions.builder().sort("-number").limit(limit).after(after).build();
    DocumentPage<User> page = users.find(Filters.gte("age", minAge), newestFirst);
    return new UserPage(page, page.nextCursor());
  }

  @GetMapping("/users/{number}")
  User get(@PathVariable long number) {
    return users.get(number).orElseThrow(UserController::notFound);
  }

  @PatchMapping("/users/{number}")
  User change(@PathVariable long number, @Valid @RequestBody UserChanges body) {
    Update update = body.toUpdate();
    return update.isEmpty() ? get(number) : users.update(number, update);
  }

  @PostMapping("/users/{number}/logins")
  User countLogin(@PathVariable long number) {
    return users.update(number, new Update().inc("logins", 1));
  }

  @DeleteMapping("/users/{number}")
  @ResponseStatus(HttpStatus.NO_CONTENT)
  void delete(@PathVariable long number) {
    if (!users.delete(number)) {
      throw notFound();
    }
  }

  /** Moves credits. Any exception discards both updates. */
  @PostMapping("/transfers")
  @ResponseStatus(HttpStatus.NO_CONTENT)
  void transfer(@Valid @RequestBody Transfer body) {
    db.transaction(
        tx -> {
          var accounts = tx.collection(users);
          User sender = accounts.update(body.sender(), new Update().inc("credits", -body.amount()));
          if (sender.credits() < 0) {
            throw new ResponseStatusException(HttpStatus.CONFLICT, "Not enough credits");
          }
          return accounts.update(body.recipient(), new Update().inc("credits", body.amount()));
        });
  }

  private static ResponseStatusException notFound() {
    return new ResponseStatusException(HttpStatus.NOT_FOUND, "No such user");
  }
}
