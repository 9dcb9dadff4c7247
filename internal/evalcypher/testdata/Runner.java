import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.lang.reflect.Array;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.neo4j.dbms.api.DatabaseManagementServiceBuilder;
import org.neo4j.graphdb.Node;
import org.neo4j.graphdb.Path;
import org.neo4j.graphdb.Relationship;
import org.neo4j.graphdb.Result;
import org.neo4j.configuration.GraphDatabaseSettings;

/** Runs each line of its input on an embedded Neo4j and prints one line, as answer.go does. */
public class Runner {
  public static void main(String[] args) throws Exception {
    var service =
        new DatabaseManagementServiceBuilder(java.nio.file.Path.of(args[0]))
            .setConfig(GraphDatabaseSettings.udc_enabled, false)
            .build();
    var db = service.database("neo4j");
    var in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    var out = new PrintStream(System.out, true, StandardCharsets.UTF_8);
    for (String line; (line = in.readLine()) != null; ) {
      boolean ordered = line.charAt(0) == 'o';
      String query = line.substring(1);
      try {
        String answer = db.executeTransactionally(query, Map.of(), result -> rows(result, ordered));
        out.println(answer);
      } catch (RuntimeException e) {
        out.println("error: " + String.valueOf(e.getMessage()).lines().findFirst().orElse(""));
      }
    }
    service.shutdown();
  }

  static String rows(Result result, boolean ordered) {
    List<String> rows = new ArrayList<>();
    while (result.hasNext()) {
      var row = result.next();
      rows.add(String.join(", ", result.columns().stream().map(c -> text(row.get(c))).toList()));
    }
    if (!ordered) {
      Collections.sort(rows);
    }
    return rows.isEmpty() ? "no rows" : String.join(" | ", rows);
  }

  static String text(Object v) {
    List<String> parts = new ArrayList<>();
    if (v instanceof String s) {
      return "'" + s.replace("\\", "\\\\").replace("\n", "\\n").replace("\r", "\\r") + "'";
    } else if (v instanceof Double d) {
      return Double.isFinite(d) ? String.format(Locale.ROOT, "%.10e", d + 0.0) : d.toString();
    } else if (v instanceof Node n) {
      n.getLabels().forEach(l -> parts.add(":" + l.name()));
      Collections.sort(parts);
      return "(" + String.join("", parts) + text(n.getAllProperties()) + ")";
    } else if (v instanceof Relationship r) {
      return "[:" + r.getType().name() + text(r.getAllProperties()) + "]";
    } else if (v instanceof Path p) {
      p.forEach(e -> parts.add(text(e)));
      return "<" + String.join("-", parts) + ">";
    } else if (v instanceof Map<?, ?> m) {
      new TreeMap<>(m).forEach((k, x) -> parts.add(k + ": " + text(x)));
      return "{" + String.join(", ", parts) + "}";
    } else if (v instanceof Iterable<?> list) {
      list.forEach(x -> parts.add(text(x)));
    } else if (v != null && v.getClass().isArray()) {
      for (int i = 0; i < Array.getLength(v); i++) {
        parts.add(text(Array.get(v, i)));
      }
    } else {
      return String.valueOf(v);
    }
    return "[" + String.join(", ", parts) + "]";
  }
}
