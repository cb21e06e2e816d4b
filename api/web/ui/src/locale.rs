//! Selects the language of a request: the one that the user chose on Woad's pages, or else the one that the client
//! requests with `ui_locales` (OpenID Connect Core §3.1.2.1), or else the browser's preference.

use http::HeaderMap;
use http::header::ACCEPT_LANGUAGE;
use woad_http::cookie;

use crate::i18n::Lang;

/// The maximum number of language ranges that are considered. No user speaks more languages.
const MAX_RANGES: usize = 16;

/// Returns the language for a request.
pub fn negotiate(headers: &HeaderMap, ui_locales: Option<&str>) -> Lang {
    let chosen = cookie::LANGUAGE.get(headers).and_then(parse_language_range);
    let from_ui_locales = || ui_locales.unwrap_or_default().split(' ').take(MAX_RANGES).find_map(parse_language_range);
    let from_accept_language =
        || headers.get(ACCEPT_LANGUAGE).and_then(|value| value.to_str().ok()).and_then(parse_accept_language);
    chosen.or_else(from_ui_locales).or_else(from_accept_language).unwrap_or(Lang::En)
}

/// Returns the best supported language in an `Accept-Language` header (RFC 9110 §12.5.4). Among ranges of equal weight,
/// the first wins.
fn parse_accept_language(header: &str) -> Option<Lang> {
    let mut best: Option<(Lang, u16)> = None;
    for entry in header.split(',').take(MAX_RANGES) {
        let mut parts = entry.split(';').map(str::trim);
        let range = parts.next().unwrap_or_default();
        let lang = if range == "*" { Some(Lang::En) } else { parse_language_range(range) };
        let weight = parts.next().map_or(Some(1000), parse_quality).filter(|weight| *weight > 0);
        if let (Some(lang), Some(weight)) = (lang, weight)
            && best.is_none_or(|(_, best_weight)| weight > best_weight)
        {
            best = Some((lang, weight));
        }
    }
    best.map(|(lang, _)| lang)
}

/// Parses a quality value such as `q=0.8` into thousandths.
fn parse_quality(parameter: &str) -> Option<u16> {
    let value = parameter.strip_prefix("q=")?;
    let (whole, fraction) = value.split_once('.').unwrap_or((value, ""));
    let thousandths = format!("{fraction:0<3}").parse::<u16>().ok().filter(|_| fraction.len() <= 3)?;
    match whole {
        "0" => Some(thousandths),
        "1" if thousandths == 0 => Some(1000),
        _ => None,
    }
}

/// Returns the language of a tag such as `de-AT`, if Woad supports it.
#[must_use]
pub fn parse_language_range(range: &str) -> Option<Lang> {
    let primary = range.split('-').next().unwrap_or_default();
    Lang::ALL.into_iter().find(|lang| primary.eq_ignore_ascii_case(lang.tag()))
}

#[cfg(test)]
mod tests {
    use http::HeaderValue;
    use proptest::prelude::*;

    use super::*;

    fn negotiate_for(accept: Option<&str>, ui_locales: Option<&str>) -> Lang {
        let mut headers = HeaderMap::new();
        if let Some(accept) = accept {
            headers.insert(ACCEPT_LANGUAGE, HeaderValue::from_str(accept).unwrap());
        }
        negotiate(&headers, ui_locales)
    }

    #[test]
    fn the_best_known_language_is_chosen() {
        let table = [
            (None, None, Lang::En),
            (Some("de"), None, Lang::De),
            (Some("de-AT,en;q=0.5"), None, Lang::De),
            (Some("fr-CH, en;q=0.9"), None, Lang::Fr),
            (Some("IT"), None, Lang::It),
            (Some("pl, DE;q=0.8, en;q=0.9"), None, Lang::En),
            (Some("pl, de;q=0.9, en;q=0.8"), None, Lang::De),
            (Some("pl"), None, Lang::En),
            (Some("*;q=0.5, de;q=0.4"), None, Lang::En),
            (Some("de;q=0"), None, Lang::En),
            (Some("de;q=2, en;q=0.1"), None, Lang::En),
            (Some("en"), Some("pl de-CH"), Lang::De),
            (Some("de"), Some("pl"), Lang::De),
            (Some("de"), Some("en"), Lang::En),
        ];
        for (accept, ui_locales, lang) in table {
            assert_eq!(negotiate_for(accept, ui_locales), lang, "{accept:?} {ui_locales:?}");
        }
    }

    proptest! {
        #[test]
        fn no_header_panics(accept in "[ -~]{0,60}", ui_locales in "[ -~]{0,60}") {
            let _ = negotiate_for(Some(&accept), Some(&ui_locales));
        }
    }
}
