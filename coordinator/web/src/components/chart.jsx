import { useLayoutEffect, useRef, useState } from "preact/hooks";
import uPlot from "uplot";
import { clock } from "../model/format.js";

const HEIGHT = 132;
const MINUTE_MS = 60_000;
const VALUE_STEPS = [0.05, 0.1, 0.2, 0.5].concat(
  [1, 10, 100, 1e3, 1e4, 1e5, 1e6].flatMap((power) => [power, 2 * power, 5 * power]),
);

// These colors suit both themes, so a change of theme needs no redraw.
// prettier-ignore
const COLORS = ["#4c7ef3", "#14a89a", "#c265d9", "#e08a1e", "#e0607e",
                "#7fa52a", "#2aaee0", "#a9805b", "#8791a3"];
const color = (index) => COLORS[index % COLORS.length];

function timeLabels(times) {
  const needsSeconds = times.some((time) => time % MINUTE_MS !== 0);
  return times.map((time) => clock(time).slice(0, needsSeconds ? 8 : 5));
}

function plotOptions({ element, names, axisFormat, minTop, onCursor }) {
  const axis = {
    stroke: "#7d8796",
    font: `11px ${getComputedStyle(element).fontFamily}`,
    ticks: { show: false },
  };
  return {
    width: element.clientWidth,
    height: HEIGHT,
    padding: [10, 24, 0, 0],
    legend: { show: false },
    cursor: { y: false, drag: { x: false }, sync: { key: "charts" } },
    hooks: { setCursor: [(plot) => onCursor(plot.cursor.idx)] },
    scales: {
      x: { time: false, range: (_, first, last) => [Math.min(first, last - MINUTE_MS), last] },
      y: { range: (_, __, max) => [0, Math.max(max * 1.1, minTop)] },
    },
    axes: [
      {
        ...axis,
        size: 22,
        grid: { show: false },
        space: 60,
        incrs: [0.25, 0.5, 1, 2, 5, 10, 15, 30].map((minutes) => minutes * MINUTE_MS),
        values: (_, times) => timeLabels(times),
      },
      {
        ...axis,
        size: 42,
        space: 24,
        incrs: VALUE_STEPS,
        grid: { stroke: "#7d879626", width: 1 },
        values: (_, values) => values.map(axisFormat),
      },
    ],
    series: [
      {},
      ...names.map((_, index) => ({
        stroke: color(index),
        fill: `${color(index)}10`,
        width: 1.5,
        points: { show: false },
      })),
    ],
  };
}

/**
 * A line for each of `names`, from the columns of model/series.js. The y axis reaches at least
 * `minTop`. The legend shows the values under the pointer, or else the latest ones.
 */
export function Chart({ title, names, data, format, axisFormat, minTop }) {
  const container = useRef();
  const plot = useRef();
  const [cursor, onCursor] = useState(null);

  useLayoutEffect(() => {
    const element = container.current;
    const options = plotOptions({ element, names, axisFormat, minTop, onCursor });
    plot.current = new uPlot(options, data, element);
    const observer = new ResizeObserver(() =>
      plot.current.setSize({ width: element.clientWidth, height: HEIGHT }),
    );
    observer.observe(element);
    return () => {
      observer.disconnect();
      plot.current.destroy();
    };
  }, [names.join()]);
  useLayoutEffect(() => plot.current.setData(data), [data]);

  return (
    <figure class="chart">
      <figcaption>
        {title} {cursor != null && <span class="muted">at {clock(data[0][cursor])}</span>}
      </figcaption>
      <div ref={container} aria-hidden="true" />
      <ul class="legend">
        {names.map((name, index) => (
          <li style={{ "--line": color(index) }}>
            {name} <b>{format(data[index + 1].at(cursor ?? -1))}</b>
          </li>
        ))}
      </ul>
    </figure>
  );
}
