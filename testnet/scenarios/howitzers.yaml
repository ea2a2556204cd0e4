# Six howitzers stand in a withdrawal zone and do not fire. An analyst finds them on a satellite scene.
# docs/examples/inquiries/howitzers.sh plays the officers.
name: howitzers
like: night
duration: 1m

accord:
  pack: minsk-2015      # the zones, weapons and clauses of truceline accord init --pack
  inquiries: {hearing: 10s, within: 1h, sources: 2}   # a real accord has hearing 24h and within 30d
