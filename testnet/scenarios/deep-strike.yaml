# A missile strikes a town 150 km behind the line, and no sensor notices. Only an inquiry can attribute it.
# docs/examples/inquiries/deep-strike.sh plays the officers.
name: deep-strike
like: night
duration: 1m

accord:
  no_passage: true
  inquiries: {hearing: 10s, within: 1h, sources: 2}   # a real accord has hearing 24h and within 30d
  triggers:
    - {id: strike, clauses: ["7"], quarters: 1, within: 24h}
  answers: {first: 24h, full: 72h}
  quiet: 168h
