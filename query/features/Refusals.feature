# What openCypher's own features do not ask for: mistakes in the extensions of the language.
Feature: Refusals

  Scenario Outline: [1] A mistake in a pattern is found before the query runs
    Given any graph
    When executing query:
      """
      MATCH <pattern>
      RETURN 1
      """
    Then a SyntaxError should be raised at compile time: <detail>

    Examples:
      | pattern                               | detail                     |
      | (a)-[:X*2]->{1,3}(b)                  | InvalidRelationshipPattern |
      | (a)-[:X]->{1,(b)                      | UnexpectedSyntax           |
      | (a) ((a)-->(b)){1,3}                  | VariableAlreadyBound       |
      | (x) ((a)-->(b)) (y)                   | UnexpectedSyntax           |
      | (a)-[r*2 WHERE r.n]->(b)              | UnexpectedSyntax           |
      | ((a)){2}                              | UnexpectedSyntax           |
      | SHORTEST 0 (a)-->+(b)                 | UnexpectedSyntax           |
      | shortestPath((a))                     | UnexpectedSyntax           |
      | shortestPath((a)-->()-->(b))          | UnexpectedSyntax           |
      | (a:A&)                                | UnexpectedSyntax           |
      | (a) WHERE (a)-->(b)                   | UndefinedVariable          |

  Scenario Outline: [2] A mistake in a subquery is found before the query runs
    Given any graph
    When executing query:
      """
      MATCH (n)
      CALL <subquery>
      RETURN n
      """
    Then a SyntaxError should be raised at compile time: <detail>

    Examples:
      | subquery                        | detail                   |
      | { RETURN n.name AS name }       | UndefinedVariable        |
      | (m) { RETURN 1 AS one }         | UndefinedVariable        |
      | { WITH n RETURN n }             | VariableAlreadyBound     |
      | { WITH n MATCH (n)-->(m) }      | InvalidClauseComposition |
      | { WITH n RETURN 1 }  MATCH      | UnexpectedSyntax         |

  Scenario Outline: [3] A mistake in an expression is found before the query runs
    Given any graph
    When executing query:
      """
      MATCH (n)-[r*]->(m)
      RETURN <expression> AS x
      """
    Then a SyntaxError should be raised at compile time: <detail>

    Examples:
      | expression                      | detail                   |
      | n.name =~ '('                   | InvalidArgumentType      |
      | elementId(r)                    | InvalidArgumentType      |
      | COUNT { (n)-->(k) } + k         | UndefinedVariable        |
      | EXISTS { MATCH (n) SET n.x = 1 } | InvalidClauseComposition |
      | reduce(s = 0, x IN n \| s + x)  | InvalidArgumentType      |

  Scenario Outline: [4] What is made has labels and one type, not a condition on them
    Given any graph
    When executing query:
      """
      CREATE <pattern>
      """
    Then a SyntaxError should be raised at compile time: <detail>

    Examples:
      | pattern                   | detail                   |
      | (a:A\|B)                  | UnexpectedSyntax         |
      | (a:!A)                    | UnexpectedSyntax         |
      | (a)-[:!X]->(b)            | NoSingleRelationshipType |
      | (a)-[:X]->{2}(b)          | CreatingVarLength        |
      | SHORTEST 1 (a)-[:X]->(b)  | UnexpectedSyntax         |
