//! Notes for the operator: how each setting was translated, and which manual steps remain.

use super::Step;
use super::given::AllGiven;
use super::setting::{self, Outcome};

/// Substrings that mark a setting's name as that of a secret.
const SECRETS: [&str; 2] = ["PASSWORD", "SECRET"];
/// Secrets that appear in INDIGO IAM's documentation, or are its defaults.
const EXAMPLES: [&str; 7] = ["define_me_please", "pwd", "password", "secret", "actuator-password", "iam", "changeme"];
/// The prefixes of names that only INDIGO IAM uses.
const OWN: [&str; 3] = ["IAM_", "VOMS_AA_", "profile="];

/// The manual steps that remain for the operator.
#[derive(Default)]
pub(super) struct Notes {
    see_to: Vec<String>,
    /// The settings whose values cannot be translated.
    left_out: Vec<&'static str>,
}

/// Setting names grouped by outcome, in the order in which they first appear.
#[derive(Default)]
struct Groups(Vec<(String, Vec<String>)>);

impl Groups {
    fn add(&mut self, outcome: &str, name: &str) {
        let place = self.0.iter().position(|(known, _)| known == outcome);
        match place.and_then(|place| self.0.get_mut(place)) {
            Some((_, names)) if names.iter().any(|known| known == name) => {}
            Some((_, names)) => names.push(name.to_owned()),
            None => self.0.push((outcome.to_owned(), vec![name.to_owned()])),
        }
    }

    fn told(self, heading: &str) -> Vec<Step> {
        if self.0.is_empty() {
            return Vec::new();
        }
        let lines = self.0.into_iter().map(|(outcome, names)| format!("- {outcome} ({})", names.join(", ")));
        [String::new(), heading.to_owned()].into_iter().chain(lines).map(Step::Comment).collect()
    }
}

impl Notes {
    pub(super) fn see_to(&mut self, what: String) {
        if !self.see_to.contains(&what) {
            self.see_to.push(what);
        }
    }

    /// Marks a setting as not translated, and adds an action that gives the reason.
    pub(super) fn leave_out(&mut self, setting: &'static str, why: String) {
        self.left_out.push(setting);
        self.see_to(why);
    }

    /// Adds an action for each secret that has a publicly known value.
    fn see_to_examples(&mut self, given: &AllGiven) {
        for one in given.iter().filter(|one| AllGiven::is_one_of(one, &EXAMPLES)) {
            let name = one.setting.map_or(one.name.as_str(), |setting| setting.name).to_ascii_uppercase();
            if SECRETS.iter().any(|part| name.contains(part)) {
                self.see_to(format!(
                    "{} ({}) is a publicly known example value: change it, since it is a risk for as long as \
                     INDIGO IAM runs",
                    one.name, one.place
                ));
            }
        }
    }

    /// Returns all notes as comment lines, to follow the commands.
    pub(super) fn told(mut self, given: &AllGiven) -> Vec<Step> {
        self.see_to_examples(given);
        for (file, name) in &given.named {
            self.see_to(format!("{file} refers to the file {name}, which has more settings: pass that file too, if you have not"));
        }
        for (at, name) in given.unresolved() {
            self.see_to(format!(
                "{} ({}) refers to {name}, which none of these files defines, and was not read",
                at.name, at.place
            ));
        }
        let [mut used, mut elsewhere, mut later, mut nothing, mut foreign] = [(); 5].map(|()| Groups::default());
        for one in given.iter() {
            let Some(setting) = one.setting else {
                if given.is_referred_to(&one.name) {
                    used.add("referenced by other settings", &one.name);
                } else if let Some(meant) = setting::like(&one.name) {
                    self.see_to(format!("{} ({}) is not an INDIGO IAM setting; did you mean {meant}?", one.name, one.place));
                } else if OWN.iter().any(|start| one.name.starts_with(start)) || one.name.contains('.') {
                    self.see_to(format!("{} ({}) is not a known setting, and was not read", one.name, one.place));
                } else {
                    foreign.add("not an INDIGO IAM setting", &one.name);
                }
                continue;
            };
            match setting.outcome {
                _ if self.left_out.contains(&setting.name) => {}
                Outcome::Option { name, .. } => used.add(&format!("--{name}"), setting.name),
                Outcome::Used(what) => used.add(what, setting.name),
                Outcome::Elsewhere(place) => elsewhere.add(place, setting.name),
                Outcome::Later(what) => later.add(what, setting.name),
                Outcome::Nothing(why) => nothing.add(why, setting.name),
            }
        }
        let mut see_to = Vec::new();
        if !self.see_to.is_empty() {
            let lines = self.see_to.into_iter().map(|line| format!("- {line}"));
            see_to = [String::new(), "ACTION REQUIRED".to_owned()].into_iter().chain(lines).map(Step::Comment).collect();
        }
        [
            see_to,
            used.told("TRANSLATED above"),
            elsewhere.told("CONFIGURED ELSEWHERE in Woad"),
            later.told("NOT SUPPORTED YET"),
            nothing.told("NOT APPLICABLE in Woad"),
            foreign.told("NOT READ"),
        ]
        .into_iter()
        .flatten()
        .collect()
    }
}
