#!/bin/sh
# Six howitzers that an analyst marked 20 km from the line become a BREACH of clause 3 of the pack minsk-2015.
. "$(dirname "$0")/common.sh"

scene 'Imagery centre of XAL' 61.5 45.35 61.6 45.42 >scene.json
scene 'Imagery centre of XBO' 61.4 45.3 61.7 45.5 >second-pass.json
echo 'name,latitude,longitude,class,calibre' >marks.csv
for gun in 1 2 3 4 5 6; do
	echo "Gun $gun,45.385,61.55$gun,howitzer,152" >>marks.csv
done

run inquiry open --dir net/XAL --place 45.385,61.553 --since "$now" --until "$now" \
	--question 'Is there artillery in the withdrawal zone?'
inquiry=$(first_id inquiry list --dir net/XAL)
run inquiry join "$inquiry" --dir net/XBO
run inquiry add "$inquiry" scene.json --dir net/XAL --yes
run inquiry add "$inquiry" marks.csv --dir net/XAL --kind satellite --producer 'Imagery centre of XAL' \
	--derived-from scene.json --yes
run inquiry add "$inquiry" second-pass.json --dir net/XBO --yes
run inquiry get "$inquiry" --dir net/XAL
run inquiry show "$inquiry" --dir net/XAL
run inquiry determine "$inquiry" --dir net/XAL --finding breach --party A --clause 3 --class artillery --time "$now" \
	--exhibit all --text 'Two scenes show six 152 mm howitzers 20 km from the line.'
conclude --outcome BREACH --party A --clause 3
