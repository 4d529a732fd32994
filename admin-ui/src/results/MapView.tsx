import { geoMercator, geoPath, geoTransform } from "d3-geo";
import type { Geometry } from "geojson";
import { useState } from "react";
import { feature } from "topojson-client";
import type { GeometryCollection, Topology } from "topojson-specification";
import outline from "world-atlas/countries-110m.json?raw";
import { Hint } from "@/ui/layout";
import { usePage } from "@/ui/Pager";
import { THEME_COLORS } from "@/ui/theme";
import { count, counted } from "@/values/format";
import { parseResponse } from "@/values/json";
import type { Result } from "@/workspace/runs";
import { captionOf, partsOf, placeOf } from "./shapes";
import { Viewport } from "./Viewport";
import { ValueSheet } from "./ValueSheet";

const PLACES_MAX = 5000;
const LATITUDE_MAX = 85;

const mercator = geoMercator().scale(1000).translate([0, 0]);
const world = parseResponse(outline) as Topology<{ countries: GeometryCollection }>;
const LAND = geoPath(mercator)(feature(world, world.objects.countries)) ?? "";

// Projects each point separately, because d3 reads a ring with GeoJSON's winding order as its complement.
const draw = geoPath(
    geoTransform({
        point(east, north) {
            this.stream.point(...(mercator([east, Math.max(-LATITUDE_MAX, Math.min(north, LATITUDE_MAX))]) ?? [0, 0]));
        },
    }),
)
    .digits(5)
    .pointRadius(0);

function Shape({ geometry, caption, onClick }: { geometry: Geometry; caption: string; onClick: () => void }) {
    // A point is a zero-length line with round caps, which keeps its size at every zoom level.
    return partsOf(geometry).map((part, at) => (
        <path
            key={at}
            d={draw(part) ?? ""}
            strokeWidth={part.type.endsWith("Point") ? 7 : 2}
            fill={part.type.endsWith("Polygon") ? THEME_COLORS.accent : "none"}
            vectorEffect="non-scaling-stroke"
            onClick={onClick}
        >
            <title>{caption}</title>
        </path>
    ));
}

export default function MapView({ result }: { result: Result }) {
    const [rows, pager] = usePage(result.rows, PLACES_MAX, "rows");
    const [opened, open] = useState<unknown>();
    const places = rows.flatMap((row) => {
        const geometry = placeOf(row);
        return geometry ? [{ row, geometry }] : [];
    });
    if (places.length === 0)
        return (
            <>
                <Hint>
                    A map needs rows with <code>lat</code> and <code>lon</code>, or with GeoJSON.
                </Hint>
                {pager}
            </>
        );

    const [[left, top], [right, bottom]] = draw.bounds({
        type: "GeometryCollection",
        geometries: places.map(({ geometry }) => geometry),
    });
    const without = rows.length - places.length;
    const summary = (
        <Hint>
            {counted(places.length, "place")}
            {without > 0 && `, and ${count(without)} of the rows without one`}. Outline: Natural Earth.
        </Hint>
    );
    return (
        <>
            <Viewport
                label={`Map of ${counted(places.length, "place")}`}
                extent={{ left, top, right, bottom }}
                scaleMax={left === right && top === bottom ? 1 : 1000}
                controls={summary}
            >
                <path
                    d={LAND}
                    fill={THEME_COLORS.paper}
                    stroke={THEME_COLORS.faint}
                    strokeWidth={0.5}
                    vectorEffect="non-scaling-stroke"
                />
                <g
                    stroke={THEME_COLORS.accent}
                    strokeLinecap="round"
                    strokeOpacity={0.8}
                    fillOpacity={0.2}
                    fillRule="evenodd"
                    cursor="pointer"
                >
                    {places.map(({ row, geometry }, at) => (
                        <Shape key={at} geometry={geometry} caption={captionOf(row)} onClick={() => open(row)} />
                    ))}
                </g>
            </Viewport>
            {pager}
            {opened !== undefined && (
                <ValueSheet title={captionOf(opened) || "Place"} value={opened} onClose={() => open(undefined)} />
            )}
        </>
    );
}
