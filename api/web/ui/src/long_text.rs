//! Keeps long texts in form fields from making a page too large.
//!
//! The page carries such a text compressed in a hidden field, and its text area shows a placeholder. When the form is
//! submitted, the text replaces the placeholder again, so handlers never see either of them.

use std::borrow::Cow;
use std::cmp::Reverse;
use std::io::Read as _;

use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use flate2::Compression;
use flate2::bufread::{ZlibDecoder, ZlibEncoder};
use woad_http::Form;
use woad_http::limits::MAX_UPLOAD_BYTES;

use crate::field_change::normalize;
use crate::html::escape_text;
use crate::i18n::Lang;
use crate::input::{FormInput, InputKind};
use crate::picker::{is_multiple, split_values};

/// The part of a page's 100 KiB that the texts of a form may take.
const MAX_HTML_BYTES: usize = 70 * 1024;
/// A picker whose chips would take more than this becomes a text area.
const MAX_PICKER_HTML_BYTES: usize = 20 * 1024;
/// The approximate size of a chip, apart from the four copies of its value.
const CHIP_HTML_BYTES: usize = 330;
/// The first word of a placeholder, which is enclosed in square brackets. It is recognised without them too.
const PLACEHOLDER: &str = "woad:text";
/// The prefix of the hidden field with a compressed text.
const COMPRESSED_PREFIX: &str = "compressed-";

/// Compresses the longest texts of a form until all of them fit. A form with only one text area need not call this,
/// because the template calls [`FormInput::fit_text`].
pub fn fit_texts<'a>(lang: Lang, inputs: impl IntoIterator<Item = &'a mut FormInput>) {
    fit_texts_beside(lang, inputs, 0);
}

/// Like [`fit_texts`], for a page on which other long content takes `other_bytes`.
pub fn fit_texts_beside<'a>(lang: Lang, inputs: impl IntoIterator<Item = &'a mut FormInput>, other_bytes: usize) {
    let mut texts: Vec<_> = inputs.into_iter().filter(|input| input.kind == InputKind::TextArea).collect();
    let mut total: usize = texts.iter().map(|input| input.text_html_bytes()).sum();
    for shrink in [FormInput::compress_text, FormInput::discard_text] {
        texts.sort_by_cached_key(|input| Reverse(input.text_html_bytes()));
        for input in &mut texts {
            if total <= MAX_HTML_BYTES.saturating_sub(other_bytes) {
                return;
            }
            total -= input.text_html_bytes();
            shrink(input, lang);
            total += input.text_html_bytes();
        }
    }
}

/// Compresses long texts among the hidden fields that carry a submitted form, if the fields would not fit otherwise.
/// Returns whether they fit now.
pub(crate) fn fit_hidden_fields(fields: &mut Vec<(String, String)>) -> bool {
    let fits = |fields: &[(String, String)]| {
        fields.iter().map(|(_, value)| escape_text(value).len()).sum::<usize>() <= MAX_HTML_BYTES
    };
    if !fits(fields) {
        let mut compressed_fields = Vec::new();
        for (name, value) in fields.iter_mut().filter(|(name, _)| is_multiple(name)) {
            if let Some(compressed) = compress(value) {
                compressed_fields.push((format!("{COMPRESSED_PREFIX}{name}"), compressed));
                *value = format!("[{PLACEHOLDER}]");
            }
        }
        fields.extend(compressed_fields);
    }
    fits(fields)
}

/// Replaces each placeholder with its text. Returns `None` if that text is missing or not valid.
pub(crate) fn expand_placeholders(form: &Form) -> Option<Form> {
    let mut fields = Vec::new();
    for (name, value) in form.parameters().iter().filter(|(name, _)| !name.starts_with(COMPRESSED_PREFIX)) {
        let expanded = match value.split_once(PLACEHOLDER).filter(|_| is_multiple(name)) {
            Some((before, rest)) => {
                let text = decompress(form.get(&format!("{COMPRESSED_PREFIX}{name}"))?)?;
                let after = rest.trim_start_matches(|c| !matches!(c, ']' | '\r' | '\n'));
                join_lines([before.trim_end_matches('['), &text, after.trim_start_matches(']')])
            }
            None => value.clone(),
        };
        fields.push((name.clone(), expanded));
    }
    Some(Form::from_pairs_unchecked(fields))
}

/// Concatenates texts so that each starts on a new line.
fn join_lines(texts: [&str; 3]) -> String {
    let mut joined = String::new();
    for text in texts.into_iter().filter(|text| !text.is_empty()) {
        if !joined.is_empty() && !joined.ends_with('\n') && !text.starts_with(['\r', '\n']) {
            joined.push('\n');
        }
        joined.push_str(text);
    }
    joined
}

/// Returns `None` if the result would be no smaller than the escaped text.
fn compress(text: &str) -> Option<String> {
    let mut bytes = Vec::new();
    ZlibEncoder::new(text.as_bytes(), Compression::default()).read_to_end(&mut bytes).ok()?;
    Some(BASE64_URL_SAFE_NO_PAD.encode(bytes)).filter(|compressed| compressed.len() < escape_text(text).len())
}

/// Accepts only a text that a form could also have sent uncompressed.
fn decompress(compressed: &str) -> Option<String> {
    let bytes = BASE64_URL_SAFE_NO_PAD.decode(compressed).ok()?;
    let mut text = String::new();
    ZlibDecoder::new(bytes.as_slice()).take(MAX_UPLOAD_BYTES as u64 + 1).read_to_string(&mut text).ok()?;
    let has_control = text.chars().any(|c| c.is_control() && !matches!(c, '\r' | '\n' | '\t'));
    (text.len() <= MAX_UPLOAD_BYTES && !has_control).then_some(text)
}

impl FormInput {
    /// Returns the field in a form that fits on a page.
    #[must_use]
    pub fn fit_text(&self, lang: Lang) -> Cow<'_, Self> {
        let mut input = Cow::Borrowed(self);
        if self.has_too_many_chips() {
            *input.to_mut() = Self { kind: InputKind::TextArea, max_length: MAX_UPLOAD_BYTES, ..self.clone() };
        }
        if input.kind == InputKind::TextArea && input.text_html_bytes() > MAX_HTML_BYTES {
            fit_texts(lang, [input.to_mut()]);
        }
        input
    }

    /// Returns whether the field is a picker that is shown as a text area.
    #[must_use]
    pub fn has_too_many_chips(&self) -> bool {
        let chips = split_values(&self.value).map(|value| CHIP_HTML_BYTES + 4 * value.len());
        self.picker_state().is_some() && is_multiple(&self.id) && chips.sum::<usize>() > MAX_PICKER_HTML_BYTES
    }

    fn text_html_bytes(&self) -> usize {
        self.compressed_value.as_ref().map_or_else(|| escape_text(&self.value).len(), String::len)
    }

    /// Returns a document's size limit, and the message for a text that exceeds it.
    #[must_use]
    pub fn size_limit(&self, lang: Lang) -> Option<(usize, String)> {
        self.max_bytes.map(|limit| (limit, lang.with("common-text-limit", "size", limit / 1024)))
    }

    fn compress_text(&mut self, lang: Lang) {
        // Behind a placeholder, such a text could be neither saved nor shortened.
        if let Some(limit) = self.max_bytes.filter(|limit| normalize(&self.value).len() > *limit) {
            self.value.clear();
            // An empty field would delete a stored text.
            self.required |= self.original_value.is_some();
            self.hint = lang.with("common-long-text-shorten", "size", limit / 1024);
        } else if let Some(compressed) = compress(&self.value).filter(|_| self.compressed_value.is_none()) {
            let label = lang.with("common-long-text", "size", self.value.len().div_ceil(1024));
            self.value = format!("[{PLACEHOLDER} {label}]");
            self.hint = lang.text("common-long-text-hint");
            self.compressed_value = Some(compressed);
        }
    }

    fn discard_text(&mut self, lang: Lang) {
        self.value.clear();
        self.compressed_value = None;
        self.hint = lang.text("common-long-text-again");
        // An empty field may mean "no restriction", so it must not be submitted by accident.
        self.required = true;
    }
}

#[cfg(test)]
mod tests {
    use aws_lc_rs::digest::{SHA256, digest};

    use super::*;

    fn text_area(text: &str) -> FormInput {
        FormInput { kind: InputKind::TextArea, ..FormInput::from_stored("lines-text", String::new(), text) }
    }

    fn submit(value: &str, compressed: &str) -> Option<String> {
        let fields = [("lines-text", value), ("compressed-lines-text", compressed)];
        let form = Form::from_pairs_unchecked(fields.map(|(name, value)| (name.to_owned(), value.to_owned())).into());
        Some(expand_placeholders(&form)?.get("lines-text")?.to_owned())
    }

    #[test]
    fn only_the_longest_texts_of_a_form_are_compressed() {
        let mut inputs = [30_000, 100, 50_000].map(|length| text_area(&"a".repeat(length)));
        fit_texts(Lang::En, &mut inputs);
        assert_eq!(inputs.map(|input| input.compressed_value.is_some()), [false, false, true]);
    }

    #[test]
    fn placeholder_stands_for_its_text_in_every_language() {
        let text = "<a>\n".repeat(20_000);
        for lang in Lang::ALL {
            let shown = text_area(&text).fit_text(lang).into_owned();
            let compressed = shown.compressed_value.unwrap();
            assert_eq!(submit(&shown.value, &compressed).unwrap(), text);
            assert_eq!(submit(&format!("a {}\r\nb", shown.value), &compressed).unwrap(), format!("a \n{text}\r\nb"));
            assert_eq!(submit("woad:text cut\nb", &compressed).unwrap(), format!("{text}\nb"));
            assert_eq!(submit("new", &compressed).unwrap(), "new");
        }
    }

    #[test]
    fn compressed_text_has_the_limits_of_a_form() {
        for text in ["a".repeat(MAX_UPLOAD_BYTES + 1), "\0".repeat(100)] {
            assert_eq!(submit(PLACEHOLDER, &compress(&text).unwrap()), None);
        }
        assert_eq!(submit(PLACEHOLDER, "AAAA"), None);
        assert!(expand_placeholders(&Form::parse(b"lines-text=[woad:text]").unwrap()).is_none());
    }

    #[test]
    fn text_that_does_not_compress_must_be_entered_again() {
        let blocks = (0..2_000_u32).map(|number| BASE64_URL_SAFE_NO_PAD.encode(digest(&SHA256, &number.to_be_bytes())));
        let shown = text_area(&blocks.collect::<String>()).fit_text(Lang::En).into_owned();
        assert!(shown.value.is_empty() && shown.compressed_value.is_none() && shown.required, "{shown:?}");
    }
}
