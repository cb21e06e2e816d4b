//! From what a source says of somebody to what their account is to hold.

use std::collections::{BTreeMap, BTreeSet};

use regex::Regex;
use woad_identity::group::GroupName;
use woad_identity::references::parse_group_mapping;
use woad_identity::text::one_line;
use woad_identity::user::{Attribute, Managed, UserPatch, limits};
use woad_settings::idm::{self, Kind, Setting};

use crate::check::InvalidSetting;
use crate::claims::Claims;
use crate::endpoint::Told;
use crate::groups::GroupPath;
use crate::lint;
use crate::profile::{Field, Profile};
use crate::rule::{self, Rule};
use crate::source::Source;

/// Groups of one person that are looked at: more than anybody can be in here.
const MAX_NAMED: usize = 1000;
/// What Entra ID sends by SAML in place of more than 150 groups.
const GROUPS_LINK: &str = "http://schemas.microsoft.com/claims/groups.link";

/// What a source says of somebody.
#[derive(Clone, Debug, Default)]
pub struct Said {
    /// Their lasting id, where it is not simply a claim.
    pub id: Option<String>,
    /// Its claims or attributes.
    pub claims: Claims,
    /// The names of their groups where these were searched; otherwise they are in a claim, if anywhere.
    pub groups: Option<Vec<String>>,
    /// Whether their account there is disabled or has expired.
    pub disabled: bool,
}

/// Somebody as their identity manager has them, in our terms. What is `None` stays as it is.
#[derive(Clone, Debug, Default)]
pub struct Person {
    /// The manager's lasting id of them.
    pub external_id: String,
    /// Their user name there.
    pub login: String,
    /// Whether they may work.
    pub active: bool,
    pub(crate) profile: Option<Profile>,
    pub(crate) attributes: Option<Vec<Attribute>>,
    pub(crate) assurance: Option<Vec<String>>,
    /// Their groups.
    pub groups: Option<Vec<GroupPath>>,
    /// What could not be taken as it was.
    pub notes: Vec<String>,
}

impl Person {
    /// Somebody of whom the manager has said nothing new.
    #[must_use]
    pub fn known(managed: &Managed) -> Self {
        Self { external_id: managed.external_id.clone(), login: managed.login.clone(), active: true, ..Self::default() }
    }

    /// Their e-mail address, if it counts as proved.
    #[must_use]
    pub fn proved_address(&self) -> Option<&str> {
        self.profile.as_ref().filter(|profile| profile.address_is_proved)?.value(Field::Email)
    }

    /// What a form for them can begin with: their whole name, and their address, proved or not.
    #[must_use]
    pub fn name_and_address(&self) -> (String, String) {
        let value = |field| self.profile.as_ref().and_then(|profile| profile.value(field)).unwrap_or_default();
        let name = format!("{} {}", value(Field::GivenName), value(Field::FamilyName));
        let name = Some(name.trim()).filter(|name| !name.is_empty()).unwrap_or_else(|| value(Field::DisplayName));
        (name.to_owned(), value(Field::Email).to_owned())
    }
}

/// Why somebody gets nothing by what their source says.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NotAdmitted {
    /// The attribute or claim of this name is absent, or no usable id.
    #[error("there is no usable {0}, which id_from names")]
    NoId(String),
    /// The provider has more groups than it puts into a token, and left all out.
    #[error("the provider left out the claim {0}, because the person has too many groups there")]
    Overage(String),
}

#[derive(Clone, Debug)]
enum Transform {
    Lower,
    Upper,
    Prefix(String),
}

#[derive(Clone, Debug)]
struct Mapped {
    name: String,
    from: String,
    transforms: Vec<Transform>,
}

/// An identity manager's rules for that, ready to be used on many people.
#[derive(Clone, Debug)]
pub struct Mapping {
    source: Source,
    profile: Vec<(Field, String)>,
    attributes: Vec<Mapped>,
    rule: Option<Rule>,
    include: Option<Regex>,
    exclude: Option<Regex>,
    group_map: BTreeMap<String, Vec<String>>,
}

fn pairs<'a>(source: &'a Source, setting: &Setting) -> Result<Vec<(&'a str, &'a str)>, InvalidSetting> {
    let mut all: Vec<(&str, &str)> = Vec::new();
    for line in source.text(setting).lines() {
        let pair = line.split_once('=').map(|(ours, theirs)| (ours.trim(), theirs.trim()));
        let pair = pair.filter(|(ours, theirs)| !theirs.is_empty() && all.iter().all(|(known, _)| known != ours));
        all.push(
            pair.ok_or_else(|| {
                InvalidSetting::new(setting, format!("NAME=SOURCE, each name once, in place of {line}"))
            })?,
        );
    }
    Ok(all)
}

fn is_attribute(attribute: &Attribute) -> bool {
    UserPatch { attributes: Some(vec![attribute.clone()]), ..UserPatch::default() }.check().is_ok()
}

fn attribute_rule(source: &Source, (name, rest): (&str, &str)) -> Result<Mapped, InvalidSetting> {
    let wrong = |why: String| InvalidSetting::new(idm::ATTRIBUTES, why);
    if !is_attribute(&Attribute { name: name.to_owned(), ..Attribute::default() }) {
        return Err(wrong(format!("{name} is not a letter followed by letters, digits, -, _ or .")));
    }
    if let Some(like) = lint::looks_like(name).filter(|_| source.is_on(idm::STRICT_NAMES)) {
        return Err(wrong(format!("{name} looks like {like}")));
    }
    let mut parts = rest.split('|').map(str::trim);
    let from = parts.next().unwrap_or_default().to_owned();
    let transform = |word: &str| match (word, word.strip_prefix("prefix:")) {
        ("lower", _) => Ok(Transform::Lower),
        ("upper", _) => Ok(Transform::Upper),
        (_, Some(prefix)) => Ok(Transform::Prefix(prefix.to_owned())),
        _ => Err(wrong(format!("lower, upper or prefix:TEXT in place of {word}"))),
    };
    Ok(Mapped { name: name.to_owned(), from, transforms: parts.map(transform).collect::<Result<_, _>>()? })
}

impl Mapping {
    /// Reads the settings.
    ///
    /// # Errors
    /// The first that is at fault. Those that were saved are not.
    pub fn of(source: &Source) -> Result<Self, InvalidSetting> {
        let given = |setting| Some(source.text(setting)).filter(|text| !text.is_empty());
        let pattern =
            |setting| given(setting).map(rule::whole).transpose().map_err(|why| InvalidSetting::new(setting, why));
        let field = |(name, from): (&str, &str)| {
            let known = Field::ALL.map(Field::name).join(", ");
            let wrong = || InvalidSetting::new(idm::PROFILE, format!("one of {known} in place of {name}"));
            Ok((Field::ALL.into_iter().find(|field| field.name() == name).ok_or_else(wrong)?, from.to_owned()))
        };
        let mut group_map: BTreeMap<String, Vec<String>> = BTreeMap::new();
        for line in source.text(idm::GROUP_MAP).lines() {
            let wrong = || InvalidSetting::new(idm::GROUP_MAP, format!("THEIRS=OURS in place of {line}"));
            let (theirs, ours) = parse_group_mapping(line).ok_or_else(wrong)?;
            group_map.entry(theirs.to_owned()).or_default().push(ours.to_owned());
        }
        let attributes = pairs(source, idm::ATTRIBUTES)?.into_iter().map(|pair| attribute_rule(source, pair));
        Ok(Self {
            profile: pairs(source, idm::PROFILE)?.into_iter().map(field).collect::<Result<_, _>>()?,
            attributes: attributes.collect::<Result<_, _>>()?,
            rule: given(idm::REQUIRE)
                .map(Rule::parse)
                .transpose()
                .map_err(|why| InvalidSetting::new(idm::REQUIRE, why))?,
            include: pattern(idm::GROUPS_INCLUDE)?,
            exclude: pattern(idm::GROUPS_EXCLUDE)?,
            group_map,
            source: source.clone(),
        })
    }

    /// The identity manager.
    #[must_use]
    pub const fn source(&self) -> &Source {
        &self.source
    }

    /// Every attribute or claim that it looks at.
    #[must_use]
    pub fn names(&self) -> BTreeSet<&str> {
        let named = [idm::ID_FROM, idm::USER_NAME_FROM, idm::GROUPS_FROM, idm::ASSURANCE_FROM, idm::LOGIN_ATTRIBUTES];
        let mut all: BTreeSet<&str> = named.into_iter().flat_map(|setting| self.source.words(setting)).collect();
        all.extend(self.profile.iter().map(|(_, from)| from.as_str()));
        all.extend(self.attributes.iter().map(|mapped| mapped.from.as_str()));
        all.extend(self.rule.iter().flat_map(Rule::names));
        all
    }

    /// Whether the claim with groups is absent.
    #[must_use]
    pub fn lacks_groups(&self, said: &Said) -> bool {
        let claim = self.source.text(idm::GROUPS_FROM);
        self.decides() && !claim.is_empty() && said.groups.is_none() && said.claims.all(claim).is_none()
    }

    /// Whether groups and attributes come from what the source says itself.
    #[must_use]
    pub fn decides(&self) -> bool {
        !self.source.is_on(idm::SCIM) && !self.source.has_endpoint()
    }

    /// Somebody in our terms. Who does not meet the rule of who may come in is not active.
    ///
    /// # Errors
    /// See [`NotAdmitted`].
    pub fn person(&self, said: &Said) -> Result<Person, NotAdmitted> {
        let (source, claims) = (&self.source, &said.claims);
        let id_from = source.text(idm::ID_FROM);
        let id = said
            .id
            .as_deref()
            .or_else(|| claims.first(id_from))
            .or_else(|| source.words(idm::ID_FROM).find_map(|name| claims.first(name)));
        let id = id.filter(|id| woad_identity::text::check(id, 1, limits::TEXT).is_ok());
        let external_id = id.ok_or_else(|| NotAdmitted::NoId(id_from.to_owned()))?.to_owned();
        let login = source.words(idm::USER_NAME_FROM).find_map(|name| claims.first(name)).unwrap_or(&external_id);
        let mut person = Person {
            login: one_line(login, limits::TEXT),
            external_id,
            active: !said.disabled && self.rule.as_ref().is_none_or(|rule| rule.holds(claims)),
            ..Person::default()
        };
        if !source.is_on(idm::SCIM) {
            let is_proved = claims.first("email_verified").map(|said| said.eq_ignore_ascii_case("true"));
            let is_proved = is_proved.unwrap_or_else(|| source.is_on(idm::TRUST_ADDRESSES));
            person.profile = Some(Profile::of(&self.profile, claims, is_proved, &mut person.notes));
            person.assurance = assurance(source.text(idm::ASSURANCE_FROM), claims, &mut person.notes);
        }
        if !self.decides() {
            return Ok(person);
        }
        let values = |mapped: &Mapped| (mapped.name.clone(), mapped.values(claims));
        person.attributes = Some(attributes(self.attributes.iter().map(values), &mut person.notes));
        let claim = source.text(idm::GROUPS_FROM);
        let names = match (&said.groups, claims.all(claim)) {
            (Some(searched), _) => Some(searched.as_slice()),
            (None, _) if claim.is_empty() => Some(&[][..]),
            (None, Some(named)) => Some(named),
            (None, None)
                if [&format!("_claim_names.{claim}"), "hasgroups", GROUPS_LINK]
                    .iter()
                    .any(|name| claims.all(name).is_some()) =>
            {
                return Err(NotAdmitted::Overage(claim.to_owned()));
            }
            (None, None) => (source.text(idm::GROUPS_ABSENT) != "keep").then_some(&[][..]),
        };
        person.groups = names.map(|names| self.groups(names, &mut person.notes));
        Ok(person)
    }

    /// Gives somebody the groups and attributes that an endpoint tells.
    pub fn add(&self, person: &mut Person, told: &Told) {
        person.attributes = Some(attributes(told.authorizations.clone().into_iter(), &mut person.notes));
        let names: Vec<String> = told.groups.iter().map(|group| group.name.clone()).collect();
        person.groups = Some(self.groups(&names, &mut person.notes));
    }

    fn groups(&self, names: &[String], notes: &mut Vec<String>) -> Vec<GroupPath> {
        let paths: BTreeSet<GroupPath> = names.iter().flat_map(|name| self.paths(name, notes)).collect();
        if paths.len() > MAX_NAMED {
            notes.push(format!("of {} groups only the first {MAX_NAMED} are looked at", paths.len()));
        }
        paths.into_iter().take(MAX_NAMED).collect()
    }

    /// The groups here that a group there stands for.
    pub fn paths(&self, name: &str, notes: &mut Vec<String>) -> Vec<GroupPath> {
        let name = name.trim();
        if let Some(ours) = self.group_map.get(name) {
            return ours.iter().map(|full_name| GroupPath::Existing(full_name.clone())).collect();
        }
        let is_wanted = self.include.as_ref().is_none_or(|pattern| pattern.is_match(name))
            && !self.exclude.as_ref().is_some_and(|pattern| pattern.is_match(name));
        if !is_wanted || name.is_empty() {
            return Vec::new();
        }
        if let Some(like) = lint::looks_like(name).filter(|_| self.source.is_on(idm::STRICT_NAMES)) {
            notes.push(format!("a group is left out whose name looks like {like}"));
            return Vec::new();
        }
        // A directory's names are no paths.
        let path = if self.source.kind == Kind::Ldap { name.replace('/', "-") } else { name.to_owned() };
        let leaves = path.split('/').map(str::trim).filter(|leaf| !leaf.is_empty());
        match leaves
            .map(|leaf| GroupName::parse(leaf).map(|leaf| leaf.as_str().to_owned()))
            .collect::<Result<Vec<_>, _>>()
        {
            Ok(leaves) if leaves.is_empty() => Vec::new(),
            Ok(leaves) => vec![GroupPath::Own(leaves)],
            Err(invalid) => {
                notes.push(format!("the group {} is left out: its name {}", one_line(name, 80), invalid.why));
                Vec::new()
            }
        }
    }
}

impl Mapped {
    fn values(&self, claims: &Claims) -> Vec<String> {
        let change = |value: String, transform: &Transform| match transform {
            Transform::Lower => value.to_lowercase(),
            Transform::Upper => value.to_uppercase(),
            Transform::Prefix(prefix) => format!("{prefix}{value}"),
        };
        let given = claims.all(&self.from).unwrap_or_default().iter().map(|value| value.trim());
        given
            .filter(|value| !value.is_empty())
            .map(|value| self.transforms.iter().fold(value.to_owned(), change))
            .collect()
    }
}

/// Several values stand between commas, in their alphabetical order: directories keep none. What does not fit is left out whole,
/// since a part of a value may mean something else.
fn attributes(all: impl Iterator<Item = (String, Vec<String>)>, notes: &mut Vec<String>) -> Vec<Attribute> {
    let mut fitting = Vec::new();
    for (name, mut values) in all.filter(|(_, values)| !values.is_empty()) {
        values.sort();
        let attribute = Attribute { name, value: values.join(","), ..Attribute::default() };
        if fitting.len() < limits::ATTRIBUTES && is_attribute(&attribute) {
            fitting.push(attribute);
        } else {
            let name = one_line(&attribute.name, limits::ATTRIBUTE_NAME);
            notes.push(format!(
                "the attribute {name} is left out: at most 100 with plain names and values of 256 characters"
            ));
        }
    }
    fitting
}

/// How well somebody's identity was checked, if the settings name a claim for that.
fn assurance(claim: &str, claims: &Claims, notes: &mut Vec<String>) -> Option<Vec<String>> {
    let sent = claims.all(Some(claim).filter(|claim| !claim.is_empty())?).unwrap_or_default();
    let values: Vec<String> = sent.iter().cloned().collect::<BTreeSet<_>>().into_iter().collect();
    if let Err(invalid) = (UserPatch { assurance: Some(values.clone()), ..UserPatch::default() }).check() {
        notes.push(format!("{claim} is left out: it {}", invalid.why));
        return Some(Vec::new());
    }
    Some(values)
}
