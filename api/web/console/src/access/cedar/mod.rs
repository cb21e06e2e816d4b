//! `/access/policies`: the Cedar policies of each client.

pub(super) mod editor;
mod example;
mod list;
pub(super) mod save;
pub(super) mod trial;

#[cfg(test)]
mod tests;

use woad_authorization::policy::PolicySetFiles;
use woad_ui::html::escape_text;
use woad_ui::urls;

const PATH: &str = "/access/policies";
/// The files that the form edits: suffix, default file name, form field, and the message keys of label and hint.
const FILES: [(&str, &str, &str, [&str; 2]); 3] = [
    (".cedarschema", "schema.cedarschema", "lines-schema", ["app-policies-schema", "app-policies-schema-hint"]),
    (".cedar", "policies.cedar", "lines-policies", ["app-policies-rules", "app-policies-hint"]),
    (".json", "tests.json", "lines-tests", ["app-policies-tests", "app-policies-tests-hint"]),
];

/// The maximum total size of the files in the editor, in bytes of HTML.
const MAX_EDITABLE_BYTES: usize = 55_000;

fn fits_editor<'a>(texts: impl Iterator<Item = &'a String>) -> bool {
    texts.map(|text| escape_text(text).len()).sum::<usize>() <= MAX_EDITABLE_BYTES
}

fn href(client_id: &str) -> String {
    urls::build(PATH, &[("application", client_id)])
}

/// Returns the file whose name has the given suffix.
fn find_file<'a>(stored: &'a PolicySetFiles, suffix: &str) -> Option<(&'a String, &'a String)> {
    stored.files.iter().find(|(name, _)| name.ends_with(suffix))
}
