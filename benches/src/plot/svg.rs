//! Renders the chart as SVG.

use anyhow::Result;
use plotters::coord::Shift;
use plotters::element::DashedPathElement;
use plotters::prelude::*;

use super::{ChartPanel, LoadCurve, LoadPoint};

/// The width and height of one panel.
const PANEL_SIZE: (u32, u32) = (560, 480);
/// The colours of the curves, in order. They print well and are distinguishable with colour blindness.
const COLOURS: [RGBColor; 2] = [RGBColor(31, 95, 168), RGBColor(200, 96, 26)];
const FONT: &str = "sans-serif";

/// Renders the panels side by side.
pub(crate) fn render(panels: &[ChartPanel]) -> Result<String> {
    let mut svg = String::new();
    {
        let width = PANEL_SIZE.0 * u32::try_from(panels.len())?;
        let root = SVGBackend::with_string(&mut svg, (width, PANEL_SIZE.1)).into_drawing_area();
        root.fill(&WHITE)?;
        for (area, panel) in root.split_evenly((1, panels.len())).iter().zip(panels) {
            render_panel(area, panel)?;
        }
        root.present()?;
    }
    Ok(svg)
}

fn render_panel(area: &DrawingArea<SVGBackend<'_>, Shift>, panel: &ChartPanel) -> Result<()> {
    let to_millis = |time: std::time::Duration| time.as_secs_f64() * 1e3;
    let points = || panel.curves.iter().flat_map(|curve| &curve.points);
    let max_rate = panel.curves.iter().map(LoadCurve::peak_rate).fold(1.0, f64::max);
    let min_latency = points().map(|point| to_millis(point.p50)).fold(f64::MAX, f64::min);
    let max_latency = points().map(|point| to_millis(point.p99)).fold(min_latency, f64::max);
    let mut chart = ChartBuilder::on(area)
        .caption(&panel.title, (FONT, 18))
        .margin(14)
        .x_label_area_size(44)
        .y_label_area_size(56)
        .build_cartesian_2d(0.0..max_rate * 1.08, (min_latency / 1.3..max_latency * 3.0).log_scale())?;
    chart
        .configure_mesh()
        .light_line_style(TRANSPARENT)
        .bold_line_style(BLACK.mix(0.12))
        .x_labels(7)
        .x_label_formatter(&|rate| format!("{rate:.0}"))
        .x_desc(format!("{} per second (point labels: requests in flight)", panel.unit))
        .y_label_formatter(&|ms| ms.to_string())
        .y_desc("latency, ms (logarithmic)")
        .draw()?;
    for (curve, colour) in panel.curves.iter().zip(COLOURS.into_iter().cycle()) {
        let line = colour.stroke_width(2);
        let latency_series = |time: fn(&LoadPoint) -> std::time::Duration| {
            curve.points.iter().map(move |point| (point.per_second, to_millis(time(point)))).collect::<Vec<_>>()
        };
        chart
            .draw_series(LineSeries::new(latency_series(|point| point.p50), line).point_size(3))?
            .label(format!("{}, p50", curve.server))
            .legend(move |(x, y)| PathElement::new([(x, y), (x + 26, y)], line));
        chart
            .draw_series(DashedLineSeries::new(latency_series(|point| point.p99), 6, 4, line))?
            .label(format!("{}, p99", curve.server))
            .legend(move |(x, y)| DashedPathElement::new([(x, y), (x + 26, y)], 6, 4, line));
        chart.draw_series(curve.points.iter().map(|point| {
            let position = (point.per_second, to_millis(point.p50));
            EmptyElement::at(position)
                + Text::new(point.in_flight.to_string(), (7, 4), (FONT, 11).into_font().color(&colour))
        }))?;
    }
    chart
        .configure_series_labels()
        .position(SeriesLabelPosition::UpperLeft)
        .background_style(WHITE.mix(0.85))
        .border_style(BLACK.mix(0.2))
        .label_font((FONT, 13))
        .draw()?;
    Ok(())
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;
    use crate::load::RunStats;

    #[test]
    fn chart_labels_its_axes_curves_and_points() {
        let build_stats =
            |millis| RunStats::from_latencies(&mut [Duration::from_millis(millis)], Duration::from_millis(millis));
        let points =
            [(1, 2), (16, 5)].map(|(in_flight, millis)| LoadPoint::new(in_flight, &build_stats(millis))).to_vec();
        let curves = vec![LoadCurve { server: "a < b".to_owned(), points }];
        let svg = render(&[ChartPanel { title: "Tokens".to_owned(), unit: "tokens", curves }]).unwrap();
        for part in ["Tokens", "tokens per second", "latency, ms", "a &lt; b, p99", "\n16\n", "</svg>"] {
            assert!(svg.contains(part), "{part}");
        }
    }
}
