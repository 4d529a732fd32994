package dev.themisdb.directory;

import static org.springframework.test.web.servlet.request.MockMvcRequestBuilders.delete;
import static org.springframework.test.web.servlet.request.MockMvcRequestBuilders.get;
import static org.springframework.test.web.servlet.request.MockMvcRequestBuilders.patch;
import static org.springframework.test.web.servlet.request.MockMvcRequestBuilders.post;
import static org.springframework.test.web.servlet.result.MockMvcResultMatchers.jsonPath;
import static org.springframework.test.web.servlet.result.MockMvcResultMatchers.status;

import com.jayway.jsonpath.JsonPath;
import dev.themisdb.client.Database;
import dev.themisdb.client.testing.LocalNode;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.autoconfigure.web.servlet.AutoConfigureMockMvc;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.http.MediaType;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.test.web.servlet.MockMvc;
import org.springframework.test.web.servlet.ResultActions;
import org.springframework.test.web.servlet.request.MockHttpServletRequestBuilder;

/** Tests the routes against a temporary node. */
@SpringBootTest
@AutoConfigureMockMvc
class DirectoryApplicationTest {

  @AutoClose static final LocalNode NODE = LocalNode.start();

  @Autowired MockMvc mvc;
  @Autowired Database db;

  @DynamicPropertySource
  static void configure(DynamicPropertyRegistry properties) {
    properties.add("themis.url", NODE::url);
  }

  @BeforeEach
  void clear() {
    db.admin().truncateCollection("users");
  }

  @Test
  void emailIsUniqueUntilItsUserIsDeleted() throws Exception {
    int ida = create("ida", 36);
    register("ida", 20).andExpect(status().isConflict());
    mvc.perform(delete("/users/{n}", ida)).andExpect(status().isNoContent());
    mvc.perform(get("/users/{n}", ida)).andExpect(status().isNotFound());
    register("ida", 20).andExpect(status().isCreated());
  }

  @Test
  void listFiltersAndPaginates() throws Exception {
    create("ida", 36);
    create("kid", 9);
    create("max", 40);
    ResultActions first =
        mvc.perform(get("/users?minAge=18&limit=1"))
            .andExpect(jsonPath("$.items[*].name").value("max"));
    String next = read(first, "$.next");
    mvc.perform(get("/users?minAge=18&limit=1").param("after", next))
        .andExpect(jsonPath("$.items[*].name").value("ida"))
        .andExpect(jsonPath("$.next").isEmpty());
    mvc.perform(get("/users?after=damaged")).andExpect(status().isBadRequest());
  }

  @Test
  void updatesChangeOnlyTheGivenFields() throws Exception {
    int ida = create("ida", 36);
    mvc.perform(post("/users/{n}/logins", ida)).andExpect(jsonPath("$.logins").value(1));
    send(patch("/users/{n}", ida), "{'age': 37}").andExpect(jsonPath("$.phone").value("555"));
    send(patch("/users/{n}", ida), "{'phone': null}")
        .andExpect(jsonPath("$.phone").isEmpty())
        .andExpect(jsonPath("$.age").value(37));
    send(patch("/users/{n}", ida), "{'credits': 999}").andExpect(status().isBadRequest());
    send(patch("/users/{n}", ida), "{'name': null}").andExpect(status().isBadRequest());
  }

  @Test
  void transferIsAtomic() throws Exception {
    int ida = create("ida", 36);
    int max = create("max", 40);
    transfer(ida, max, 30).andExpect(status().isNoContent());
    transfer(ida, max, 71).andExpect(status().isConflict());
    transfer(ida, 0, 5).andExpect(status().isNotFound());
    mvc.perform(get("/users/{n}", ida)).andExpect(jsonPath("$.credits").value(70));
    mvc.perform(get("/users/{n}", max)).andExpect(jsonPath("$.credits").value(130));
  }

  private int create(String name, int age) throws Exception {
    return read(register(name, age).andExpect(status().isCreated()), "$.number");
  }

  private ResultActions register(String name, int age) throws Exception {
    String body = "{'name': '%s', 'email': '%s@example.com', 'age': %d, 'phone': '555'}";
    return send(post("/users"), body.formatted(name, name, age));
  }

  private ResultActions transfer(int sender, int recipient, int amount) throws Exception {
    String body = "{'sender': %d, 'recipient': %d, 'amount': %d}";
    return send(post("/transfers"), body.formatted(sender, recipient, amount));
  }

  private ResultActions send(MockHttpServletRequestBuilder request, String json) throws Exception {
    return mvc.perform(
        request.contentType(MediaType.APPLICATION_JSON).content(json.replace('\'', '"')));
  }

  private static <T> T read(ResultActions result, String path) throws Exception {
    return JsonPath.read(result.andReturn().getResponse().getContentAsString(), path);
  }
}
