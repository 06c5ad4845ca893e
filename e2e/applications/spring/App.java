package app;

import io.vecraft.client.Search;
import io.vecraft.client.Upsert;
import io.vecraft.client.VecraftClient;
import java.util.Scanner;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.CommandLineRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.util.Assert;

/** Writes and searches until its input ends, and prints the id of each record. */
@SpringBootApplication
public class App {
  record Note(int n, String title) {}

  public static void main(String[] arguments) {
    SpringApplication.run(App.class, arguments).close();
  }

  @Bean
  VecraftClient client(ApplicationArguments arguments) {
    return VecraftClient.connect(arguments.getSourceArgs()[0]);
  }

  @Bean
  CommandLineRunner notes(VecraftClient client) {
    return arguments -> {
      var input = new Thread(new Scanner(System.in)::hasNext);
      input.setDaemon(true);
      input.start();
      for (int n = 0; input.isAlive(); n++) {
        var note = new Note(n, "你好，世界");
        client.upsert(arguments[1], Upsert.of(Integer.toString(n), 1, n).metadata(note));
        var hits = client.search(arguments[1], Search.nearest(1, n).filter("n = " + n));
        Assert.state(hits.iterator().next().as(Note.class).equals(note), "another note was found");
        System.out.println(n);
        Thread.sleep(50);
      }
    };
  }
}
