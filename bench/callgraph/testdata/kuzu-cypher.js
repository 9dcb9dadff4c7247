// Executes Cypher on an embedded Kuzu. Reads one request per line and writes one outcome per line,
// as analytical_systems.go defines them.
// usage: node kuzu-cypher.js MODULE DATABASE
'use strict'
const readline = require('readline')
const [modulePath, databasePath] = process.argv.slice(2)
const kuzu = require(modulePath)

function execute(connection, request) {
  connection.setQueryTimeout(request.limit_ms)
  const began = process.hrtime.bigint()
  const elapsed = () => Number(process.hrtime.bigint() - began) / 1e6
  try {
    // The asynchronous API costs a promise per row.
    const result = connection.querySync(request.query)
    const records = result.getAllSync()
    const ms = elapsed()
    const columns = result.getColumnNamesSync()
    result.close()
    return { ms, rows: records.map(record => columns.map(c => String(record[c] ?? ''))) }
  } catch (err) {
    return { ms: elapsed(), error: String(err) }
  }
}

async function main() {
  const connection = new kuzu.Connection(new kuzu.Database(databasePath, 4 * 2 ** 30))
  await connection.init()
  for await (const line of readline.createInterface({ input: process.stdin })) {
    process.stdout.write(JSON.stringify(execute(connection, JSON.parse(line))) + '\n')
  }
  process.exit(0) // closing a database is slow
}

main().catch(err => { console.error('kuzu:', err); process.exit(1) })
