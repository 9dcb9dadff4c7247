import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.neo4j.configuration.GraphDatabaseSettings;
import org.neo4j.dbms.api.DatabaseManagementServiceBuilder;
import org.neo4j.graphdb.Result;

/**
 * Executes Cypher on an embedded Neo4j in the directory of its argument. Reads one request per line
 * and writes one outcome per line, as analytical_systems.go defines them.
 */
public class Neo4jCypher {
  public static void main(String[] args) throws Exception {
    var service =
        new DatabaseManagementServiceBuilder(Path.of(args[0]))
            .setConfig(GraphDatabaseSettings.udc_enabled, false)
            .setConfig(GraphDatabaseSettings.pagecache_memory, 2L << 30)
            .setConfig(GraphDatabaseSettings.preallocate_logical_logs, false)
            .setConfig(GraphDatabaseSettings.csv_legacy_quote_escaping, false)
            .build();
    var db = service.database("neo4j");
    var json = new ObjectMapper();
    var in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    var out = new PrintStream(System.out, true, StandardCharsets.UTF_8);
    for (String line; (line = in.readLine()) != null; ) {
      var request = json.readTree(line);
      var query = request.get("query").asText();
      var limit = Duration.ofMillis(request.get("limit_ms").asLong());
      Map<String, Object> outcome = new HashMap<>();
      long began = System.nanoTime();
      try {
        outcome.put("rows", db.executeTransactionally(query, Map.of(), Neo4jCypher::rows, limit));
      } catch (RuntimeException e) {
        outcome.put("error", e.toString());
      }
      outcome.put("ms", (System.nanoTime() - began) / 1e6);
      out.println(json.writeValueAsString(outcome));
    }
    service.shutdown();
  }

  static List<List<String>> rows(Result result) {
    List<List<String>> rows = new ArrayList<>();
    var columns = result.columns();
    while (result.hasNext()) {
      var row = result.next();
      rows.add(columns.stream().map(c -> Objects.toString(row.get(c), "")).toList());
    }
    return rows;
  }
}
