//! The style sheet that applies a realm's accent colour, by overriding tokens of `assets/style.css`.
//!
//! Every token is a shade of the colour, chosen so that text meets WCAG AA in both themes.

use woad_identity::realms::realm::Colour;

/// `--hover`, the neutral background that is closest to the text colour, in the light and the dark theme.
const LIGHT_HOVER: Colour = Colour::from_hex(0xe9_ed_f4);
const DARK_HOVER: Colour = Colour::from_hex(0x20_2b_3e);
const DARK_CARD: Colour = Colour::from_hex(0x15_1d_2c);

/// Returns the style sheet for an accent colour.
pub(crate) fn render_style_sheet(colour: Colour) -> String {
    let brand = colour.with_contrast(Colour::WHITE, 7.0);
    let light = colour.with_contrast(LIGHT_HOVER, 5.0);
    let dark = colour.with_contrast(DARK_HOVER, 6.0);
    let light_tokens = declare(&[
        ("brand", brand),
        ("brand-deep", brand.mix(Colour::BLACK, 20)),
        ("on-brand-muted", brand.mix(Colour::WHITE, 85)),
        ("primary", light),
        ("primary-hover", light.mix(Colour::BLACK, 18)),
        ("accent", light),
        ("accent-soft", Colour::WHITE.mix(light, 8)),
        ("chart", light.mix(Colour::WHITE, 35).with_contrast(Colour::WHITE, 3.0)),
        ("chart-second", light.mix(Colour::BLACK, 50)),
    ]);
    let dark_tokens = declare(&[
        ("primary", dark),
        ("primary-hover", dark.mix(Colour::WHITE, 25)),
        ("accent", dark),
        ("accent-soft", DARK_CARD.mix(dark, 12)),
        ("chart", dark.mix(Colour::BLACK, 30).with_contrast(DARK_CARD, 3.0)),
        ("chart-second", dark.mix(Colour::WHITE, 50)),
    ]);
    format!(":root {{ {light_tokens} }}\n@media (prefers-color-scheme: dark) {{ :root {{ {dark_tokens} }} }}\n")
}

fn declare(tokens: &[(&str, Colour)]) -> String {
    tokens.iter().map(|(name, colour)| format!("--{name}: {colour};")).collect::<Vec<_>>().join(" ")
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use super::*;

    /// Each text colour, with the backgrounds on which it appears.
    const PAIRS: [(&str, &str); 4] = [
        ("accent", "ground surface card sunken hover accent-soft good-soft warn-soft bad-soft"),
        ("text muted good warn bad", "accent-soft"),
        ("on-primary", "primary primary-hover"),
        ("on-brand on-brand-muted", "brand brand-deep"),
    ];

    /// Reads the colour tokens of the first `blocks` `:root` rules: one for the light theme, two for the dark one.
    fn read_tokens(sheet: &str, blocks: usize) -> BTreeMap<&str, Colour> {
        let rules = sheet.split(":root").skip(1).take(blocks);
        let declarations = rules.flat_map(|rule| rule.split("--")).filter_map(|text| text.split_once(':'));
        declarations.filter_map(|(name, rest)| Some((name, Colour::parse(rest.split(';').next()?)?))).collect()
    }

    #[test]
    fn text_meets_wcag_aa_for_any_colour_in_both_themes() {
        for blocks in [1, 2] {
            let defaults = read_tokens(include_str!("../assets/style.css"), blocks);
            for colour in (0..0x1000).map(|value| Colour::parse(&format!("{value:03x}")).unwrap()) {
                let sheet = render_style_sheet(colour);
                let overrides = read_tokens(&sheet, blocks);
                let token = |name: &str| *overrides.get(name).unwrap_or(&defaults[name]);
                for (texts, backgrounds) in PAIRS {
                    for text in texts.split(' ') {
                        for background in backgrounds.split(' ') {
                            assert!(token(text).contrast(token(background)) >= 4.5, "{colour}: {text} on {background}");
                        }
                    }
                }
            }
        }
    }
}
