# What the runner itself is tested with: TestPlanted answers these queries by hand.
Feature: Steps

  Background:
    Given an empty graph

  Scenario: rows
    And having executed:
      """
      CREATE
      """
    And parameters are:
      | p | [1, 'a'] |
    When executing query:
      """
      rows
      """
    Then the result should be, in any order:
      | a          | b                   |
      | 1          | (:A:B {x: 'it\'s'}) |
      | 1.0        | [:T {x: null}]      |
      | [1, NaN]   | <(:A)<-[:T]-()>     |
    And no side effects

  Scenario: order
    When executing query:
      """
      order
      """
    Then the result should be, in order:
      | a      |
      | [2, 1] |
      | [3]    |

  Scenario: lists
    When executing query:
      """
      order
      """
    Then the result should be, in order (ignoring element order for lists):
      | a      |
      | [1, 2] |
      | [3]    |

  Scenario: error
    When executing query:
      """
      error
      """
    Then a TypeError should be raised at runtime: InvalidArgumentType

  Scenario: effects
    When executing query:
      """
      effects
      """
    Then the result should be empty
    And the side effects should be:
      | +nodes      | 1 |
      | +labels     | 1 |
      | +properties | 2 |
      | -properties | 1 |

  Scenario: procedure
    And there exists a procedure my.proc(in :: INTEGER?) :: (out :: STRING?):
      | in | out |
      | 1  | 'a' |
      | 2  | 'b' |
    When executing query:
      """
      procedure
      """
    Then the result should be, in any order:
      | out |
      | 'b' |

  Scenario Outline: outline
    When executing query:
      """
      <a>
      """
    Then the result should be, in any order:
      | a   |
      | <b> |

    Examples:
      | a | b |
      | 1 | 1 |
      | 2 | 2 |
