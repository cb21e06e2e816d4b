//! The path parameters that handlers take. Values stay strings: each handler decides when, and with which error, it
//! rejects a malformed one.

use serde::Deserialize;

/// The path parameters that specify an email template in one language.
#[derive(Deserialize)]
pub(crate) struct EmailTemplatePath {
    #[serde(rename = "letter")]
    pub(crate) template: String,
    pub(crate) language: String,
}

/// The path parameter that specifies a group.
#[derive(Deserialize)]
pub(crate) struct GroupPath {
    pub(crate) group: String,
}

/// The path parameter that specifies an object by its ID.
#[derive(Deserialize)]
pub(crate) struct IdPath {
    pub(crate) id: String,
}

/// The path parameter that specifies a report.
#[derive(Deserialize)]
pub(crate) struct ReportPath {
    pub(crate) name: String,
}

/// The path parameter that specifies a scope.
#[derive(Deserialize)]
pub(crate) struct ScopePath {
    pub(crate) scope: String,
}

/// The path parameter that specifies a section of the settings.
#[derive(Deserialize)]
pub(crate) struct SettingsSectionPath {
    #[serde(rename = "sheet")]
    pub(crate) section: String,
}
