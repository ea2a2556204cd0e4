#!/bin/sh
# Writes the files of this folder with GDAL 3.6. The images are sparse: they have no pixels.
set -eu
export GDAL_PAM_ENABLED=NO
image() { gdal_create -q -outsize 300 200 -co SPARSE_OK=YES -co BLOCKYSIZE=200 "$@"; }
image -a_srs EPSG:32637 -a_ullr 400000 5320000 403000 5318000 utm.tif
image -a_srs EPSG:32734 -a_ullr 260000 6240000 260015 6239990 -co BIGTIFF=YES -co ENDIANNESS=BIG drone.tif
image -a_srs EPSG:4326 -a_ullr 37.5 48.2 37.53 48.18 -mo AREA_OR_POINT=Point degrees.tif
image -a_srs EPSG:3857 -a_ullr 4170000 6130000 4173000 6128000 mercator.tif
image -a_srs EPSG:28407 -a_ullr 7400000 5320000 7403000 5318000 pulkovo.tif
image -a_srs EPSG:3035 -a_ullr 6300000 3100000 6303000 3098000 lambert.tif
gdal_translate -q -co SPARSE_OK=YES -co BLOCKYSIZE=200 -a_srs EPSG:4326 -gcp 0 0 37.5 48.2 -gcp 300 0 37.6 48.21 \
	-gcp 150 100 37.55 48.15 -gcp 300 200 37.61 48.11 -gcp 0 200 37.51 48.1 utm.tif controlled.tif
cp utm.tif rotated.tif
gdal_edit.py -a_ulurll 400000 5320000 402400 5321800 401200 5318400 rotated.tif

work=$(mktemp -d)
printf 'X,Y,name,class,calibre\n37.5,48.1,G1,howitzer,152\n' >"$work/guns.csv"
printf 'X,Y,back_azimuth\n37.6,48.2,90\n' >"$work/craters.csv"
for layer in guns craters; do
	ogr2ogr -append -f GPKG -s_srs EPSG:4326 -t_srs EPSG:32637 -oo X_POSSIBLE_NAMES=X -oo Y_POSSIBLE_NAMES=Y \
		-oo KEEP_GEOM_COLUMNS=NO "$work/marks.gpkg" "$work/$layer.csv"
done
ogr2ogr -f LIBKML layers.kmz "$work/marks.gpkg"
rm -r "$work"
