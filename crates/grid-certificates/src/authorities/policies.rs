//! Loads the policy files that restrict the subjects a CA may certify.

use super::Authority;
use super::folder::{Kind, stem, without_mark};
use super::load::{Loader, STILL};
use crate::limits::MAX_FILE_BYTES;
use crate::policy::{self, PolicyFault, Rule};

/// The rules in a policy file, or the reason it cannot be used.
pub(super) struct PolicyFile<'f> {
    names: Vec<&'f str>,
    rules: Result<Vec<Rule>, String>,
}

impl<'f> Loader<'f> {
    /// Loads all policy files of one kind.
    pub(super) fn policies(
        &mut self,
        kind: Kind,
        parse: fn(&str) -> Result<Vec<Rule>, PolicyFault>,
    ) -> Vec<PolicyFile<'f>> {
        let read = |names: &[&str]| {
            let file = names.first().copied().unwrap_or_default();
            let bytes = self.folder.read(file, MAX_FILE_BYTES).map_err(|error| error.to_string())?;
            // Decode lossily, because Latin-1 in a comment is harmless.
            parse(&String::from_utf8_lossy(without_mark(&bytes))).map_err(|fault| fault.to_string())
        };
        let files = self.folder.of_kind(kind).into_iter();
        files.map(|(_, names)| PolicyFile { rules: read(&names), names }).collect()
    }

    /// Returns the CA's rules, if a policy file shares its stem. Namespaces files take precedence, as in other grid
    /// software.
    pub(super) fn rules(
        &mut self,
        authority: &Authority,
        namespaces: &[PolicyFile<'_>],
        signing_policies: &[PolicyFile<'_>],
    ) -> Option<Vec<Rule>> {
        let subject = &authority.certificate.subject;
        let name = policy::comparable(&subject.slashes());
        let mut faults = Vec::new();
        for files in [namespaces, signing_policies] {
            for file in files.iter().filter(|file| file.names.iter().any(|name| authority.has_stem(stem(name)))) {
                let first = file.names.first().copied().unwrap_or_default();
                let fault = match file.rules.as_ref().map_err(Clone::clone).and_then(|rules| about(rules, &name)) {
                    Ok(rules) => {
                        self.known.rules.insert(first.to_owned(), file.rules.clone().unwrap_or_default());
                        return Some(rules);
                    }
                    Err(fault) => fault,
                };
                let before = self.before.rules.get(first);
                if let Some((all, rules)) = before.and_then(|all| Some((all, about(all, &name).ok()?))) {
                    self.find(first, format!("cannot be used: {fault}; {STILL}"));
                    self.known.rules.insert(first.to_owned(), all.clone());
                    return Some(rules);
                }
                faults.push((first, fault));
            }
        }
        for (file, fault) in &faults {
            self.find(file, format!("cannot be used, so users of {subject} are rejected: {fault}"));
        }
        (!faults.is_empty()).then(Vec::new)
    }
}

/// Returns the rules in a file that apply to the CA the file is named after.
fn about(rules: &[Rule], name: &str) -> Result<Vec<Rule>, String> {
    let about: Vec<_> = rules.iter().filter(|rule| rule.is_about(name)).cloned().collect();
    match about.is_empty() {
        false => Ok(about),
        // The file may spell the CA's name differently. If it covers only one CA, assume that it is this one.
        true if policy::are_about_one(rules) => Ok(rules.to_vec()),
        true => Err("it has no rule for this CA".to_owned()),
    }
}
