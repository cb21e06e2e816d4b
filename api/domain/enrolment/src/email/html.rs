//! Lays out a rendered plain-text email as HTML, so that one template serves both formats.
//!
//! All text is escaped. A URL becomes a link only if Woad generated it or the template contains it literally, so users
//! cannot place links through their names or notes.

use askama::Template;
use raft_store_core::{AbortError, ClusterLevel, Read, StoredRecord};
use serde_json::{Map, Value};
use woad_identity::events::outbox::EmailContent;
use woad_identity::realms::realm::{self, Colour, Realms};

use super::kind::EmailKind;
use super::localise::LocalisedEmail;
use super::phrases::Phrase;

/// The maximum size of both formats together. Longer emails are sent as plain text only, because jobs queue up to 70
/// emails in one transaction of at most 1 MiB.
const MAX_COMBINED_BYTES: usize = 12 * 1024;
/// The template variables whose values are URLs that Woad generated.
const LINK_VARIABLES: [&str; 3] = ["link", "sign_in", "password_link"];
const DEFAULT_ACCENT: Colour = Colour::from_hex(0x1f_4e_86);
/// The darkest background of the light theme, and the lightest of the dark theme.
const BACKGROUNDS: [Colour; 2] = [Colour::from_hex(0xf3_f5_f9), Colour::from_hex(0x15_1d_2c)];
/// The contrast of the accent colour against these backgrounds; WCAG AA requires 4.5.
const ACCENT_CONTRAST: f64 = 6.0;

#[derive(Template)]
#[template(path = "email.html")]
struct HtmlEmail<'a> {
    language: &'a str,
    subject: &'a str,
    organisation: &'a str,
    logo_id: Option<&'a str>,
    accent: Colour,
    dark_accent: Colour,
    blocks: Vec<Block<'a>>,
    /// The phrase and the address of each line of the footer.
    sent_to: Option<(&'a str, &'a str)>,
    support: Option<(&'a str, &'a str)>,
}

/// The layout of one paragraph.
enum Block<'a> {
    /// A label and the email's main link.
    Button(&'a str, &'a str),
    /// Lines of the form `Label: value`.
    Facts(Vec<(&'a str, &'a str)>),
    Lines(Vec<Vec<Span<'a>>>),
}

enum Span<'a> {
    Text(&'a str),
    Link(&'a str),
}

/// Returns the HTML version of an email, or an empty string if the email is too long to have one.
pub(super) fn render_html(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    kind: EmailKind,
    email: &LocalisedEmail,
    values: &Map<String, Value>,
    to: &str,
) -> Result<String, AbortError> {
    let LocalisedEmail { rendered, language, source, .. } = email;
    let variable = |name: &str| values.get(name).and_then(Value::as_str).filter(|value| !value.is_empty());
    let urls: Vec<&str> = LINK_VARIABLES.into_iter().filter_map(variable).chain(find_literal_urls(source)).collect();
    let button = Phrase::for_button(kind).translate(language).zip(variable("link"));
    let paragraphs = rendered.text.split("\n\n").map(str::trim).filter(|paragraph| !paragraph.is_empty());
    let blocks = paragraphs.map(|paragraph| match (button, parse_facts(paragraph, source)) {
        (Some((label, url)), _) if url == paragraph => Block::Button(label, url),
        (_, Some(facts)) => Block::Facts(facts),
        _ => Block::Lines(paragraph.lines().map(|line| split_at_urls(line, &urls)).collect()),
    });
    // A node of release 0.3 would send the email without attaching the logo.
    let has_logo = read.level() >= ClusterLevel::RELEASE_0_4 && realm::get_logo(read, &realm.key)?.is_some();
    let colour = realm.row.accent().unwrap_or(DEFAULT_ACCENT);
    let [accent, dark_accent] = BACKGROUNDS.map(|background| colour.with_contrast(background, ACCENT_CONTRAST));
    let support_address = Some(realm.row.support_mail.as_str()).filter(|address| !address.is_empty());
    let template = HtmlEmail {
        language,
        subject: &rendered.subject,
        organisation: variable("organisation").unwrap_or_default(),
        logo_id: has_logo.then_some(EmailContent::LOGO_CONTENT_ID),
        accent,
        dark_accent,
        blocks: blocks.collect(),
        sent_to: Phrase::SENT_TO.translate(language).map(|phrase| (phrase, to)),
        support: Phrase::SUPPORT.translate(language).zip(support_address),
    };
    let html = template.render().map_err(|_| AbortError::corrupt("HTML email"))?;
    Ok(if html.len() + rendered.text.len() > MAX_COMBINED_BYTES { String::new() } else { html })
}

/// Returns the URLs that a template's author wrote out in full.
fn find_literal_urls(source: &str) -> impl Iterator<Item = &str> {
    let words = source.split_whitespace().map(|word| word.trim_matches(|c| "()<>\"'.,;:!?".contains(c)));
    words.filter(|word| word.starts_with("https://") || word.starts_with("http://"))
}

/// Parses a paragraph of several `Label: value` lines, whose labels all begin lines of the template.
fn parse_facts<'a>(paragraph: &'a str, source: &str) -> Option<Vec<(&'a str, &'a str)>> {
    let is_fact = |label: &str, value: &str| source.contains(&format!("\n{label}: {{{{")) && !value.contains("://");
    let facts = paragraph.lines().map(|line| line.split_once(": ").filter(|(label, value)| is_fact(label, value)));
    facts.collect::<Option<Vec<_>>>().filter(|facts| facts.len() > 1)
}

/// Splits a line into text and occurrences of these URLs. Of two URLs that start together, the longer one is used.
fn split_at_urls<'a>(mut line: &'a str, urls: &[&'a str]) -> Vec<Span<'a>> {
    let mut spans = Vec::new();
    loop {
        let occurrences = urls.iter().filter_map(|url| Some((line.split_once(*url)?, *url)));
        let first = occurrences.min_by_key(|((before, after), _)| (before.len(), after.len()));
        let Some(((before, after), url)) = first else {
            spans.push(Span::Text(line));
            return spans;
        };
        spans.extend([Span::Text(before), Span::Link(url)]);
        line = after;
    }
}
