//! QR codes as SVG, for what authenticator apps scan.

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use qrcode::{Color, EcLevel};

/// Light modules around the code (ISO/IEC 18004 §9.1).
const QUIET: usize = 4;
/// Pixels that a module takes where nothing else says how large the picture is.
const PIXELS: usize = 4;

/// The picture of a text.
#[derive(Clone, PartialEq, Eq)]
pub struct QrCode {
    /// Its width and height, in modules.
    pub size: usize,
    /// Its dark modules, as the `d` of an SVG path.
    pub path: String,
}

impl QrCode {
    /// `None`: the text is too long for one.
    #[must_use]
    pub fn of(text: &str) -> Option<Self> {
        let code = qrcode::QrCode::with_error_correction_level(text, EcLevel::L).ok()?;
        let (width, mut runs) = (code.width(), Vec::new());
        for (y, row) in (QUIET..).zip(code.to_colors().chunks(width)) {
            let mut x = QUIET;
            for run in row.chunk_by(|left, right| left == right) {
                if run.contains(&Color::Dark) {
                    runs.push(format!("M{x} {y}h{0}v1h-{0}z", run.len()));
                }
                x += run.len();
            }
        }
        Some(Self { size: width + 2 * QUIET, path: runs.concat() })
    }

    /// As the source of an `img`.
    #[must_use]
    pub fn data_uri(&self) -> String {
        let (Self { size, path }, pixels) = (self, self.size * PIXELS);
        let svg = format!(
            "<svg xmlns='http://www.w3.org/2000/svg' width='{pixels}' height='{pixels}' viewBox='0 0 {size} {size}' \
             shape-rendering='crispEdges'><path fill='#fff' d='M0 0h{size}v{size}H0z'/><path d='{path}'/></svg>"
        );
        format!("data:image/svg+xml;base64,{}", BASE64_STANDARD.encode(svg))
    }
}
