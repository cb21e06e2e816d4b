//! QR codes as SVG, for authenticator apps to scan.

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use qrcode::{Color, EcLevel};

/// Width of the light border around the code, in modules (ISO/IEC 18004 §9.1).
const QUIET_ZONE: usize = 4;
/// Size of a module in pixels, unless the image is scaled.
const PIXELS_PER_MODULE: usize = 4;

/// A QR code, ready to be drawn as SVG.
#[derive(Clone, PartialEq, Eq)]
pub struct QrCode {
    /// The width and height, in modules.
    pub size: usize,
    /// The dark modules, as the `d` attribute of an SVG path.
    pub path: String,
}

impl QrCode {
    /// Encodes a text, or returns `None` if it is too long for a QR code.
    #[must_use]
    pub fn encode(text: &str) -> Option<Self> {
        let code = qrcode::QrCode::with_error_correction_level(text, EcLevel::L).ok()?;
        let width = code.width();
        let mut runs = Vec::new();
        for (y, row) in (QUIET_ZONE..).zip(code.to_colors().chunks(width)) {
            let mut x = QUIET_ZONE;
            for run in row.chunk_by(|left, right| left == right) {
                if run.contains(&Color::Dark) {
                    runs.push(format!("M{x} {y}h{0}v1h-{0}z", run.len()));
                }
                x += run.len();
            }
        }
        Some(Self { size: width + 2 * QUIET_ZONE, path: runs.concat() })
    }

    /// Returns the code as a data URI, for the `src` of an `img`.
    #[must_use]
    pub fn data_uri(&self) -> String {
        let Self { size, path } = self;
        let pixels = self.size * PIXELS_PER_MODULE;
        let svg = format!(
            "<svg xmlns='http://www.w3.org/2000/svg' width='{pixels}' height='{pixels}' viewBox='0 0 {size} {size}' \
             shape-rendering='crispEdges'><path fill='#fff' d='M0 0h{size}v{size}H0z'/><path d='{path}'/></svg>"
        );
        format!("data:image/svg+xml;base64,{}", BASE64_STANDARD.encode(svg))
    }
}
