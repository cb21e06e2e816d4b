//! A realm's accent colour, and the arithmetic that derives readable shades from it.

use std::fmt;

use super::record::Realm;

/// An sRGB colour. It is displayed as `#1f4e86`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Colour([u8; 3]);

impl Colour {
    /// Pure white.
    pub const WHITE: Self = Self::from_hex(0xff_ff_ff);
    /// Pure black.
    pub const BLACK: Self = Self::from_hex(0);

    /// Returns the colour `0xRR_GG_BB`.
    #[must_use]
    pub const fn from_hex(value: u32) -> Self {
        let [_, red, green, blue] = value.to_be_bytes();
        Self([red, green, blue])
    }

    /// Parses three or six hexadecimal digits in either case, with or without `#`.
    #[must_use]
    pub fn parse(text: &str) -> Option<Self> {
        let text = text.trim();
        let digits = text.strip_prefix('#').unwrap_or(text);
        let (shift, repeat) = match digits.len() {
            3 => (8, 0x11),
            6 => (4, 1),
            _ => return None,
        };
        let append = |value: u32, digit: char| Some((value << shift) + digit.to_digit(16)? * repeat);
        digits.chars().try_fold(0, append).map(Self::from_hex)
    }

    /// Returns a mixture with `percent` (0 to 100) of the other colour.
    #[must_use]
    pub fn mix(mut self, other: Self, percent: u16) -> Self {
        for (channel, target) in self.0.iter_mut().zip(other.0) {
            let mixed = (u16::from(*channel) * (100 - percent) + u16::from(target) * percent) / 100;
            *channel = u8::try_from(mixed).unwrap_or(u8::MAX);
        }
        self
    }

    /// Returns the contrast ratio that WCAG 2 defines, from 1 to 21.
    #[must_use]
    pub fn contrast(self, other: Self) -> f64 {
        let ratio = (self.luminance() + 0.05) / (other.luminance() + 0.05);
        ratio.max(ratio.recip())
    }

    /// Darkens or lightens the colour just enough to reach a contrast ratio against `background`.
    #[must_use]
    pub fn with_contrast(self, background: Self, ratio: f64) -> Self {
        let is_light = background.contrast(Self::BLACK) > background.contrast(Self::WHITE);
        let limit = if is_light { Self::BLACK } else { Self::WHITE };
        let mut shades = (0..100).map(|percent| self.mix(limit, percent));
        shades.find(|shade| shade.contrast(background) >= ratio).unwrap_or(limit)
    }

    fn luminance(self) -> f64 {
        let to_linear = |channel: u8| {
            let value = f64::from(channel) / 255.0;
            if value <= 0.040_45 { value / 12.92 } else { ((value + 0.055) / 1.055).powf(2.4) }
        };
        self.0.into_iter().zip([0.2126, 0.7152, 0.0722]).map(|(channel, weight)| to_linear(channel) * weight).sum()
    }
}

impl fmt::Display for Colour {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let [red, green, blue] = self.0;
        write!(f, "#{red:02x}{green:02x}{blue:02x}")
    }
}

impl Realm {
    /// Returns the realm's accent colour, if it has chosen one.
    #[must_use]
    pub fn accent(&self) -> Option<Colour> {
        Colour::parse(&self.accent_colour)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn colours_are_parsed_in_the_usual_notations() {
        for text in ["#aa3300", " AA3300 ", "#A30", "a30"] {
            assert_eq!(Colour::parse(text).unwrap().to_string(), "#aa3300", "{text}");
        }
        for text in ["", "#", "red", "#aa330", "+a3300", "##a30", "ééé", "#a30;}"] {
            assert_eq!(Colour::parse(text), None, "{text}");
        }
    }

    #[test]
    fn lightest_readable_grey_on_white_is_767676() {
        assert!(Colour::from_hex(0x76_76_76).contrast(Colour::WHITE) > 4.5);
        assert!(Colour::from_hex(0x77_77_77).contrast(Colour::WHITE) < 4.5);
    }
}
