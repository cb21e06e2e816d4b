//! Checks the message files: every language has the same messages with the same arguments, and all of them are used.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use fluent_bundle::FluentResource;
use woad_http::HttpRequestError;
use woad_http::page::PageErrorKind;
use woad_identity::clients::client::registration::document::DocumentError;

use crate::i18n::Lang;

const PAGE_ERRORS: [PageErrorKind; 19] = [
    PageErrorKind::Rejected(HttpRequestError::MethodNotAllowed),
    PageErrorKind::UnknownClient,
    PageErrorKind::SuspendedClient,
    PageErrorKind::ClientDocument(DocumentError::NotAllowed),
    PageErrorKind::UnknownRedirectUri,
    PageErrorKind::MissingRedirectUri,
    PageErrorKind::BadRequest,
    PageErrorKind::Stale,
    PageErrorKind::CsrfFailure,
    PageErrorKind::StepUpRequired,
    PageErrorKind::InvalidLink,
    PageErrorKind::Forbidden,
    PageErrorKind::NotFound,
    PageErrorKind::Throttled,
    PageErrorKind::Unavailable,
    PageErrorKind::UnknownOutcome,
    PageErrorKind::Rejected(HttpRequestError::Internal),
    PageErrorKind::Rejected(HttpRequestError::Misdirected),
    PageErrorKind::Rejected(HttpRequestError::BodyTooLarge),
];

type MessageArguments = BTreeMap<String, BTreeSet<String>>;

/// Returns a language's message keys, each with its arguments.
fn parse_messages(lang: Lang) -> MessageArguments {
    let mut out = MessageArguments::new();
    for file in lang.files() {
        assert!(FluentResource::try_new((*file).to_owned()).is_ok(), "malformed: {file}");
        let mut key = "";
        for line in file.lines().filter(|line| !line.starts_with('#')) {
            if let Some((name, _)) =
                line.split_once(" =").filter(|_| line.starts_with(|c: char| c.is_ascii_lowercase()))
            {
                key = name;
                assert!(out.insert(key.to_owned(), BTreeSet::new()).is_none(), "{key} is defined twice");
            }
            let arguments = line.split('$').skip(1).filter_map(|after| after.split(' ').next());
            out.entry(key.to_owned()).or_default().extend(arguments.map(str::to_owned));
        }
    }
    out.remove("");
    out
}

/// Returns the text of all files in a directory that may refer to a message.
fn read_sources(dir: &Path) -> String {
    let mut out = String::new();
    for entry in std::fs::read_dir(dir).unwrap() {
        let path = entry.unwrap().path();
        if path.is_dir() {
            out.push_str(&read_sources(&path));
        } else if !path.to_str().unwrap().ends_with("_test.rs") {
            out.push_str(&std::fs::read_to_string(path).unwrap());
        }
    }
    out
}

#[test]
fn every_language_has_every_message_with_the_same_arguments() {
    let english = parse_messages(Lang::En);
    for lang in Lang::ALL {
        assert_eq!(parse_messages(lang), english, "{lang:?}");
    }
}

#[test]
fn every_message_is_used_and_every_used_message_exists() {
    let api = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
    let crates = ["ui", "pages", "console"].map(|name| api.join(name));
    let sources: String =
        crates.iter().flat_map(|dir| ["src", "templates"].map(|part| read_sources(&dir.join(part)))).collect();
    let messages = parse_messages(Lang::En);
    let errors: Vec<String> = PAGE_ERRORS.iter().map(|error| format!("error-{}", error.name())).collect();
    for error in &errors {
        assert!(messages.contains_key(error) && messages.contains_key(&format!("{error}-title")), "{error} is missing");
    }
    let quoted: BTreeSet<&str> = sources.split('"').collect();
    for key in messages.keys() {
        let is_error_message = errors.iter().any(|error| key.strip_suffix("-title").unwrap_or(key) == error);
        assert!(is_error_message || quoted.contains(key.as_str()), "{key} is not used");
    }
    // Whitespace is removed so that calls that span several lines are found too.
    let compact: String = sources.split_whitespace().collect();
    for called in [
        ".text(\"",
        ".format_count(\"",
        ".with(\"",
        ".format(\"",
        "message_with_text(lang,\"",
        "message_with_text(layout.lang,\"",
    ] {
        for after in compact.split(called).skip(1) {
            let key = after.split('"').next().unwrap();
            assert!(messages.contains_key(key), "{key} is missing");
        }
    }
}

#[test]
fn numbers_select_the_right_plural_form() {
    assert_eq!(Lang::En.with("account-session-count", "count", 1), "1 active session");
    assert_eq!(Lang::De.with("account-session-count", "count", 3), "Sie sind an 3 Stellen angemeldet.");
    // In French, zero takes the singular form.
    assert_eq!(Lang::Fr.with("duration-days", "count", 0), "0 jour");
    assert_eq!(Lang::It.with("duration-days", "count", 0), "0 giorni");
    let thousands = Lang::ALL.map(|lang| lang.format_number(12_345));
    assert_eq!(thousands, ["12,345", "12.345", "12\u{202f}345", "12.345"]);
}

#[test]
fn french_punctuation_uses_non_breaking_spaces() {
    let files = Lang::Fr.files().iter().flat_map(|file| file.lines()).filter(|line| !line.starts_with('#'));
    for line in files {
        let breakable = [" :", " ;", " !", " ?", " »", "« "].into_iter().find(|pattern| line.contains(pattern));
        assert_eq!(breakable, None, "expected a narrow no-break space (U+202F): {line}");
    }
}
