// Asks Kùzu about the call graph, in this process: the counterpart of package drive.
// usage: node kuzu.js MODULES DIR
'use strict'
const crypto = require('crypto')
const fs = require('fs')
const readline = require('readline')
const [modules, dir] = process.argv.slice(2)
const kuzu = require(modules + '/kuzu')

const clients = 64
const longest = 30
const found = 50

// A vertex that calls itself through others is not counted among its callers.
const queries = {
  'vertex by key': 'MATCH (s:Symbol {id: $id}) RETURN s.name AS name',
  'names of callers': 'MATCH (s:Symbol {id: $id})<-[:Calls]-(m:Symbol) RETURN m.name AS name',
  'callers, depth 3': 'MATCH (s:Symbol {id: $id})<-[:Calls* SHORTEST 1..3]-(m:Symbol) ' +
    'WHERE m.id <> $id RETURN count(m.id) AS n',
  'callers, any depth': 'MATCH (s:Symbol {id: $id})<-[:Calls* SHORTEST 1..200]-(m:Symbol) ' +
    'WHERE m.id <> $id RETURN count(m.id) AS n',
  'shortest path': `MATCH p = (a:Symbol {id: $a})-[:Calls* SHORTEST 1..${longest}]->` +
    '(b:Symbol {id: $b}) RETURN length(p) AS n',
  'name prefix': `MATCH (s:Symbol) WHERE s.low STARTS WITH $text RETURN s.name AS name LIMIT ${found}`,
  'name substring': `MATCH (s:Symbol) WHERE s.low CONTAINS $text RETURN s.name AS name LIMIT ${found}`,
}

function parameters(question, inputs) {
  switch (question) {
    case 'shortest path': return inputs.pairs.map(([a, b]) => ({ a: a.id, b: b.id }))
    case 'callers, any depth': return inputs.starts.slice(0, inputs.far).map(v => ({ id: v.id }))
    case 'name prefix': return inputs.prefixes.map(text => ({ text }))
    case 'name substring': return inputs.substrings.map(text => ({ text }))
  }
  return inputs.starts.map(v => ({ id: v.id }))
}

// answer turns rows into what databases are compared by, and how much there is.
function answer(question, rows) {
  switch (question) {
    case 'vertex by key':
    case 'names of callers': {
      const names = rows.map(r => Buffer.from(r.name)).sort(Buffer.compare)
      const sum = crypto.createHash('sha256').update(names.join('\n')).digest('hex')
      return { text: `${rows.length} names, ${sum.slice(0, 12)}`, size: rows.length }
    }
    case 'shortest path': {
      const n = rows.length === 0 ? -1 : Number(rows[0].n)
      return { text: String(n), size: n }
    }
    case 'name prefix':
    case 'name substring':
      return { text: String(rows.length), size: rows.length }
  }
  return { text: String(rows[0].n), size: Number(rows[0].n) }
}

const quantile = (sorted, q) => sorted[Math.min(sorted.length - 1, Math.floor(q * sorted.length))]

async function main() {
  const inputs = JSON.parse(fs.readFileSync(dir + '/inputs.json', 'utf8'))
  const db = new kuzu.Database(dir + '/kuzu', 6 * 2 ** 30) // by default it takes 80 % of the machine
  const conns = Array.from({ length: clients }, () => new kuzu.Connection(db))
  const first = conns[0]
  await first.query('CREATE NODE TABLE Symbol(id INT64, key STRING, name STRING, low STRING, ' +
    'PRIMARY KEY(id))')
  await first.query('CREATE REL TABLE Calls(FROM Symbol TO Symbol)')
  const csv = '(HEADER=false, PARALLEL=false, QUOTE=\'"\', ESCAPE=\'"\')'
  await first.query(`COPY Symbol FROM '${dir}/symbol.csv' ${csv}`)
  await first.query(`COPY Calls FROM '${dir}/calls.csv' ${csv}`)
  for (const c of conns) await c.query('CALL var_length_extend_max_depth=200')

  const prepared = new Map()
  const sizes = {}
  async function ask(client, question, args) {
    const name = client + question
    if (!prepared.has(name)) prepared.set(name, await conns[client].prepare(queries[question]))
    const began = process.hrtime.bigint()
    const result = await conns[client].execute(prepared.get(name), args)
    const rows = await result.getAll()
    const ms = Number(process.hrtime.bigint() - began) / 1e6
    result.close()
    return { ms, ...answer(question, rows) }
  }

  async function run(task) {
    const args = parameters(task.question, inputs)
    if (!task.seconds) {
      const answers = []
      sizes[task.question] = []
      for (const a of args) {
        const got = await ask(0, task.question, a)
        answers.push(got.text)
        sizes[task.question].push(got.size)
      }
      return { answers }
    }
    const took = []
    let next = 0, last = Infinity, all = 0
    const began = Date.now()
    await Promise.all(Array.from({ length: task.clients }, async (_, client) => {
      for (;;) {
        const n = next++
        const i = n % args.length
        if (i === 0 && n > 0 && Date.now() - began >= task.seconds * 1e3) last = Math.min(last, n)
        if (n >= last) return
        const got = await ask(client, task.question, args[i])
        if (got.size !== sizes[task.question][i]) throw new Error(`input ${i}: another answer`)
        took.push(got.ms)
        all += Math.max(got.size, 0)
      }
    }))
    const seconds = (Date.now() - began) / 1e3
    took.sort((a, b) => a - b)
    return {
      ops: took.length, per_second: took.length / seconds, p50_ms: quantile(took, 0.5),
      p95_ms: quantile(took, 0.95), p99_ms: quantile(took, 0.99),
      us_per_found: 1e3 * took.reduce((a, b) => a + b, 0) / Math.max(all, 1),
    }
  }

  for await (const line of readline.createInterface({ input: process.stdin })) {
    let out
    try {
      out = await run(JSON.parse(line))
    } catch (err) {
      out = { error: String(err) }
    }
    process.stdout.write(JSON.stringify(out) + '\n')
  }
  process.exit(0) // closing a database takes long
}

main().catch(err => { console.error('kuzu:', err); process.exit(1) })
