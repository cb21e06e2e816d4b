//! Loads the policy files that restrict the subjects a CA may certify.

use super::TrustedCa;
use super::directory::{FileKind, file_stem, strip_bom};
use super::load::{CaLoader, PREVIOUS_CONTENTS_KEPT};
use crate::limits::MAX_FILE_BYTES;
use crate::policy::{self, PolicyParseError, PolicyRule};

/// The rules in a policy file, or the reason it cannot be used.
pub(super) struct PolicyFile<'f> {
    names: Vec<&'f str>,
    rules: Result<Vec<PolicyRule>, String>,
}

impl<'f> CaLoader<'f> {
    /// Loads all policy files of one kind.
    pub(super) fn load_policy_files(
        &mut self,
        kind: FileKind,
        parse: fn(&str) -> Result<Vec<PolicyRule>, PolicyParseError>,
    ) -> Vec<PolicyFile<'f>> {
        let read = |names: &[&str]| {
            let file = names.first().copied().unwrap_or_default();
            let bytes = self.dir.read(file, MAX_FILE_BYTES).map_err(|error| error.to_string())?;
            // Decode lossily, because Latin-1 in a comment is harmless.
            parse(&String::from_utf8_lossy(strip_bom(&bytes))).map_err(|cause| cause.to_string())
        };
        let files = self.dir.files_of_kind(kind).into_iter();
        files.map(|(_, names)| PolicyFile { rules: read(&names), names }).collect()
    }

    /// Returns the CA's rules, if a policy file shares its stem. Namespaces files take precedence, as in other grid
    /// software.
    pub(super) fn select_rules(
        &mut self,
        ca: &TrustedCa,
        namespaces: &[PolicyFile<'_>],
        signing_policies: &[PolicyFile<'_>],
    ) -> Option<Vec<PolicyRule>> {
        let subject = &ca.certificate.subject;
        let name = policy::normalise_name(&subject.to_slash_format());
        let mut errors = Vec::new();
        for files in [namespaces, signing_policies] {
            for file in files.iter().filter(|file| file.names.iter().any(|name| ca.has_stem(file_stem(name)))) {
                let first = file.names.first().copied().unwrap_or_default();
                let error = match file.rules.as_ref().map_err(Clone::clone).and_then(|rules| rules_for_ca(rules, &name))
                {
                    Ok(rules) => {
                        self.last_good.rules.insert(first.to_owned(), file.rules.clone().unwrap_or_default());
                        return Some(rules);
                    }
                    Err(error) => error,
                };
                let previous = self.previous.rules.get(first);
                if let Some((all_rules, rules)) =
                    previous.and_then(|all_rules| Some((all_rules, rules_for_ca(all_rules, &name).ok()?)))
                {
                    self.add_finding(first, format!("cannot be used: {error}; {PREVIOUS_CONTENTS_KEPT}"));
                    self.last_good.rules.insert(first.to_owned(), all_rules.clone());
                    return Some(rules);
                }
                errors.push((first, error));
            }
        }
        for (file, error) in &errors {
            self.add_finding(file, format!("cannot be used, so users of {subject} are rejected: {error}"));
        }
        (!errors.is_empty()).then(Vec::new)
    }
}

/// Returns the rules in a file that apply to the CA the file is named after.
fn rules_for_ca(rules: &[PolicyRule], name: &str) -> Result<Vec<PolicyRule>, String> {
    let matching: Vec<_> = rules.iter().filter(|rule| rule.applies_to(name)).cloned().collect();
    match matching.is_empty() {
        false => Ok(matching),
        // The file may spell the CA's name differently. If it covers only one CA, assume that it is this one.
        true if policy::has_single_issuer(rules) => Ok(rules.to_vec()),
        true => Err("the file has no rule for this CA".to_owned()),
    }
}
