//! Maps the attributes that an identity source returns to the contents of a user's account.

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

/// The maximum number of a user's groups that are considered. It exceeds the number of groups that a user can belong to
/// in Woad.
const MAX_NAMED: usize = 1000;
/// The attribute that Entra ID sends by SAML instead of the groups when there are more than 150.
const GROUPS_LINK: &str = "http://schemas.microsoft.com/claims/groups.link";

/// User attributes returned by an identity source.
#[derive(Clone, Debug, Default)]
pub struct Said {
    /// The user's external ID, if it is not simply a claim.
    pub id: Option<String>,
    /// The claims or attributes.
    pub claims: Claims,
    /// The names of the user's groups, if a search found them. Otherwise the groups are in a claim, if anywhere.
    pub groups: Option<Vec<String>>,
    /// Whether the account at the source is disabled or has expired.
    pub disabled: bool,
}

/// A user of an identity source, mapped to Woad's data model. Fields that are `None` are left unchanged.
#[derive(Clone, Debug, Default)]
pub struct Person {
    /// The user's permanent ID at the source.
    pub external_id: String,
    /// The user name at the source.
    pub login: String,
    /// Whether the user is allowed access.
    pub active: bool,
    pub(crate) profile: Option<Profile>,
    pub(crate) attributes: Option<Vec<Attribute>>,
    pub(crate) assurance: Option<Vec<String>>,
    /// The user's groups.
    pub groups: Option<Vec<GroupPath>>,
    /// Notes on values that could not be imported unchanged.
    pub notes: Vec<String>,
}

impl Person {
    /// Creates an active user without updates, for when the source has returned nothing new.
    #[must_use]
    pub fn known(managed: &Managed) -> Self {
        Self { external_id: managed.external_id.clone(), login: managed.login.clone(), active: true, ..Self::default() }
    }

    /// Returns the user's email address if it is considered verified.
    #[must_use]
    pub fn proved_address(&self) -> Option<&str> {
        self.profile.as_ref().filter(|profile| profile.address_is_proved)?.value(Field::Email)
    }

    /// Returns the full name and the email address, verified or not, for prefilling a form.
    #[must_use]
    pub fn name_and_address(&self) -> (String, String) {
        let value = |field| self.profile.as_ref().and_then(|profile| profile.value(field)).unwrap_or_default();
        let name = format!("{} {}", value(Field::GivenName), value(Field::FamilyName));
        let name = Some(name.trim()).filter(|name| !name.is_empty()).unwrap_or_else(|| value(Field::DisplayName));
        (name.to_owned(), value(Field::Email).to_owned())
    }
}

/// An error that prevents a source's attributes from being mapped to a user.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NotAdmitted {
    /// The attribute or claim with this name is absent or is not a usable ID.
    #[error("{0}, which id_from specifies, is missing or is not a usable id")]
    NoId(String),
    /// The user has more groups than the provider puts into a token, so it omitted all of them.
    #[error("the provider omitted the claim {0} because the user belongs to too many groups")]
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

/// An identity source's mapping settings, parsed once for use with many users.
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
                InvalidSetting::new(setting, format!("expected NAME=SOURCE, with each name only once, but found {line}"))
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
        _ => Err(wrong(format!("expected lower, upper or prefix:TEXT, but found {word}"))),
    };
    Ok(Mapped { name: name.to_owned(), from, transforms: parts.map(transform).collect::<Result<_, _>>()? })
}

impl Mapping {
    /// Parses the mapping settings of an identity source.
    ///
    /// # Errors
    /// The first invalid setting. Saved settings are always valid.
    pub fn of(source: &Source) -> Result<Self, InvalidSetting> {
        let given = |setting| Some(source.text(setting)).filter(|text| !text.is_empty());
        let pattern =
            |setting| given(setting).map(rule::whole).transpose().map_err(|why| InvalidSetting::new(setting, why));
        let field = |(name, from): (&str, &str)| {
            let known = Field::ALL.map(Field::name).join(", ");
            let wrong = || InvalidSetting::new(idm::PROFILE, format!("expected one of {known}, but found {name}"));
            Ok((Field::ALL.into_iter().find(|field| field.name() == name).ok_or_else(wrong)?, from.to_owned()))
        };
        let mut group_map: BTreeMap<String, Vec<String>> = BTreeMap::new();
        for line in source.text(idm::GROUP_MAP).lines() {
            let wrong = || InvalidSetting::new(idm::GROUP_MAP, format!("expected THEIRS=OURS, but found {line}"));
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

    /// Returns the identity source.
    #[must_use]
    pub const fn source(&self) -> &Source {
        &self.source
    }

    /// Returns the name of every attribute or claim that the mapping reads.
    #[must_use]
    pub fn names(&self) -> BTreeSet<&str> {
        let named = [idm::ID_FROM, idm::USER_NAME_FROM, idm::GROUPS_FROM, idm::ASSURANCE_FROM, idm::LOGIN_ATTRIBUTES];
        let mut all: BTreeSet<&str> = named.into_iter().flat_map(|setting| self.source.words(setting)).collect();
        all.extend(self.profile.iter().map(|(_, from)| from.as_str()));
        all.extend(self.attributes.iter().map(|mapped| mapped.from.as_str()));
        all.extend(self.rule.iter().flat_map(Rule::names));
        all
    }

    /// Returns whether the groups claim is expected but absent.
    #[must_use]
    pub fn lacks_groups(&self, said: &Said) -> bool {
        let claim = self.source.text(idm::GROUPS_FROM);
        self.decides() && !claim.is_empty() && said.groups.is_none() && said.claims.all(claim).is_none()
    }

    /// Returns whether groups and attributes come from the source's own claims, not from SCIM or an endpoint.
    #[must_use]
    pub fn decides(&self) -> bool {
        !self.source.is_on(idm::SCIM) && !self.source.has_endpoint()
    }

    /// Maps a source's attributes to a user. A user who does not satisfy the admission rule is inactive.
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

    /// Sets a user's groups and attributes from an endpoint's response.
    pub fn add(&self, person: &mut Person, told: &Told) {
        person.attributes = Some(attributes(told.authorizations.clone().into_iter(), &mut person.notes));
        let names: Vec<String> = told.groups.iter().map(|group| group.name.clone()).collect();
        person.groups = Some(self.groups(&names, &mut person.notes));
    }

    fn groups(&self, names: &[String], notes: &mut Vec<String>) -> Vec<GroupPath> {
        let paths: BTreeSet<GroupPath> = names.iter().flat_map(|name| self.paths(name, notes)).collect();
        if paths.len() > MAX_NAMED {
            notes.push(format!("the user has {} groups; only the first {MAX_NAMED} are considered", paths.len()));
        }
        paths.into_iter().take(MAX_NAMED).collect()
    }

    /// Returns the realm's groups that correspond to a group at the source.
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
            notes.push(format!("a group was skipped because its name looks like {like}"));
            return Vec::new();
        }
        // LDAP group names are not paths.
        let path = if self.source.kind == Kind::Ldap { name.replace('/', "-") } else { name.to_owned() };
        let leaves = path.split('/').map(str::trim).filter(|leaf| !leaf.is_empty());
        match leaves
            .map(|leaf| GroupName::parse(leaf).map(|leaf| leaf.as_str().to_owned()))
            .collect::<Result<Vec<_>, _>>()
        {
            Ok(leaves) if leaves.is_empty() => Vec::new(),
            Ok(leaves) => vec![GroupPath::Own(leaves)],
            Err(invalid) => {
                notes.push(format!("the group {} was skipped: its name {}", one_line(name, 80), invalid.why));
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

/// Builds a user's attributes. Multiple values are sorted, because directories do not preserve order, and joined with
/// commas. An attribute that does not fit is skipped entirely, because a truncated value may mean something else.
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
                "the attribute {name} was skipped: a user can have at most 100 attributes, with plain names \
                 and values of at most 256 characters"
            ));
        }
    }
    fitting
}

/// Returns the user's identity assurance values, if the settings specify a claim for them.
fn assurance(claim: &str, claims: &Claims, notes: &mut Vec<String>) -> Option<Vec<String>> {
    let sent = claims.all(Some(claim).filter(|claim| !claim.is_empty())?).unwrap_or_default();
    let values: Vec<String> = sent.iter().cloned().collect::<BTreeSet<_>>().into_iter().collect();
    if let Err(invalid) = (UserPatch { assurance: Some(values.clone()), ..UserPatch::default() }).check() {
        notes.push(format!("{claim} was skipped: it {}", invalid.why));
        return Some(Vec::new());
    }
    Some(values)
}
