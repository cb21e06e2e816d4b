//! Maps the attributes that an identity source returns to the contents of a user's account.

use std::collections::BTreeSet;
use std::sync::Arc;

use regex::Regex;
use woad_identity::text::to_single_line;
use woad_identity::users::group::GroupName;
use woad_identity::users::user::{Attribute, SourceLink, UserPatch, limits};
use woad_settings::source_setting::{self, SourceKind, SourceSetting};

use crate::admission_rule::{self, AdmissionRule};
use crate::attribute_endpoint::EndpointResponse;
use crate::claims::Claims;
use crate::directory_groups::DirectoryGroup;
use crate::group_map::GroupMapLine;
use crate::groups::GroupPath;
use crate::lint;
use crate::profile::{MappableField, MappedProfile};
use crate::setting_error::InvalidSettingError;
use crate::source::SourceConfig;

/// The maximum number of a user's groups that are considered. It exceeds the number of groups that a user can belong to
/// in Woad.
const MAX_GROUPS: usize = 1000;
/// The attribute that Entra ID sends by SAML instead of the groups when there are more than 150.
const GROUPS_LINK: &str = "http://schemas.microsoft.com/claims/groups.link";

/// User attributes returned by an identity source.
#[derive(Clone, Debug, Default)]
pub struct SourceAttributes {
    /// The user's external ID, if it is not simply a claim.
    pub id: Option<String>,
    /// The claims or attributes.
    pub claims: Claims,
    /// For a directory, the user's groups that have only a name. Other sources have them in a claim, if anywhere.
    pub groups: Option<Vec<String>>,
    /// The user's groups that are entries in a directory.
    pub directory_groups: Vec<Arc<DirectoryGroup>>,
    /// Whether the account at the source is disabled or has expired.
    pub disabled: bool,
}

/// A user of an identity source, mapped to Woad's data model. Fields that are `None` are left unchanged.
#[derive(Clone, Debug, Default)]
pub struct MappedUser {
    /// The user's permanent ID at the source.
    pub external_id: String,
    /// The user name at the source.
    pub login: String,
    /// Whether the user is allowed access.
    pub active: bool,
    pub(crate) profile: Option<MappedProfile>,
    pub(crate) attributes: Option<Vec<Attribute>>,
    pub(crate) assurance: Option<Vec<String>>,
    pub(crate) home_organization: Option<String>,
    /// The user's groups.
    pub groups: Option<Vec<GroupPath>>,
    /// Notes on values that could not be imported unchanged.
    pub notes: Vec<String>,
}

impl MappedUser {
    /// Creates an active user without updates, for when the source has returned nothing new.
    #[must_use]
    pub fn from_managed(managed: &SourceLink) -> Self {
        Self { external_id: managed.external_id.clone(), login: managed.login.clone(), active: true, ..Self::default() }
    }

    /// Leaves the account's user name and profile unchanged.
    pub fn keep_stored_profile(&mut self) {
        self.profile = None;
    }

    /// Returns the user's email address if it is considered verified.
    #[must_use]
    pub fn verified_email(&self) -> Option<&str> {
        self.profile.as_ref().filter(|profile| profile.is_email_verified)?.value(MappableField::Email)
    }

    /// Returns the full name and the email address, verified or not, for prefilling a form.
    #[must_use]
    pub fn name_and_email(&self) -> (String, String) {
        let profile_value = |field| self.profile.as_ref().and_then(|profile| profile.value(field)).unwrap_or_default();
        let name = format!("{} {}", profile_value(MappableField::GivenName), profile_value(MappableField::FamilyName));
        let name = Some(name.trim())
            .filter(|name| !name.is_empty())
            .unwrap_or_else(|| profile_value(MappableField::DisplayName));
        (name.to_owned(), profile_value(MappableField::Email).to_owned())
    }
}

/// An error that prevents a source's attributes from being mapped to a user.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum MappingError {
    /// The attribute or claim with this name is absent or is not a usable ID.
    #[error("{0}, which id_from specifies, is missing or is not a usable id")]
    MissingId(String),
    /// A SAML IdP sent only identifiers in domains for which it is not authoritative.
    #[error("the identifier's domain {domain:?} is not among the scopes in the provider's metadata: {scopes:?}")]
    IdOutOfScope {
        /// The domain of the first identifier; empty if it has none.
        domain: String,
        /// The IdP's scopes.
        scopes: String,
    },
    /// The user has more groups than the provider puts into a token, so it omitted all of them.
    #[error("the provider omitted the claim {0} because the user belongs to too many groups")]
    GroupOverage(String),
}

#[derive(Clone, Debug)]
enum ValueTransform {
    Lower,
    Upper,
    Prefix(String),
}

#[derive(Clone, Debug)]
struct AttributeMapping {
    name: String,
    source_attribute: String,
    transforms: Vec<ValueTransform>,
}

/// An identity source's mapping settings, parsed once for use with many users.
#[derive(Clone, Debug)]
pub struct UserMapping {
    source: SourceConfig,
    profile: Vec<(MappableField, String)>,
    attributes: Vec<AttributeMapping>,
    rule: Option<AdmissionRule>,
    include: Option<Regex>,
    exclude: Option<Regex>,
    group_map: Vec<GroupMapLine>,
}

fn parse_pairs<'a>(
    source: &'a SourceConfig,
    setting: &SourceSetting,
) -> Result<Vec<(&'a str, &'a str)>, InvalidSettingError> {
    let mut pairs: Vec<(&str, &str)> = Vec::new();
    for line in source.text(setting).lines() {
        let pair = line.split_once('=').map(|(local_name, source_name)| (local_name.trim(), source_name.trim()));
        let pair = pair.filter(|(local_name, source_name)| {
            !source_name.is_empty() && pairs.iter().all(|(existing, _)| existing != local_name)
        });
        pairs.push(pair.ok_or_else(|| {
            InvalidSettingError::new(
                setting,
                format!("expected NAME=SOURCE, with each name only once, but found {line}"),
            )
        })?);
    }
    Ok(pairs)
}

fn is_valid_attribute(attribute: &Attribute) -> bool {
    UserPatch { attributes: Some(vec![attribute.clone()]), ..UserPatch::default() }.validate().is_ok()
}

fn parse_attribute_mapping(
    source: &SourceConfig,
    name: &str,
    rest: &str,
) -> Result<AttributeMapping, InvalidSettingError> {
    let invalid_setting = |reason: String| InvalidSettingError::new(source_setting::ATTRIBUTES, reason);
    if !is_valid_attribute(&Attribute { name: name.to_owned(), ..Attribute::default() }) {
        return Err(invalid_setting(format!("{name} is not a letter followed by letters, digits, -, _ or .")));
    }
    if let Some(description) = lint::detect_personal_data(name).filter(|_| source.is_on(source_setting::STRICT_NAMES)) {
        return Err(invalid_setting(format!("{name} looks like {description}")));
    }
    let mut parts = rest.split('|').map(str::trim);
    let from = parts.next().unwrap_or_default().to_owned();
    let parse_transform = |word: &str| match (word, word.strip_prefix("prefix:")) {
        ("lower", _) => Ok(ValueTransform::Lower),
        ("upper", _) => Ok(ValueTransform::Upper),
        (_, Some(prefix)) => Ok(ValueTransform::Prefix(prefix.to_owned())),
        _ => Err(invalid_setting(format!("expected lower, upper or prefix:TEXT, but found {word}"))),
    };
    Ok(AttributeMapping {
        name: name.to_owned(),
        source_attribute: from,
        transforms: parts.map(parse_transform).collect::<Result<_, _>>()?,
    })
}

impl UserMapping {
    /// Parses the mapping settings of an identity source.
    ///
    /// # Errors
    /// The first invalid setting. Saved settings are always valid.
    pub fn from_source(source: &SourceConfig) -> Result<Self, InvalidSettingError> {
        let optional_setting = |setting| Some(source.text(setting)).filter(|text| !text.is_empty());
        let compile_pattern = |setting| {
            optional_setting(setting)
                .map(admission_rule::compile_full_match)
                .transpose()
                .map_err(|reason| InvalidSettingError::new(setting, reason))
        };
        let parse_field = |(name, from): (&str, &str)| {
            let field_names = MappableField::ALL.map(MappableField::name).join(", ");
            let invalid_setting = || {
                InvalidSettingError::new(
                    source_setting::PROFILE,
                    format!("expected one of {field_names}, but found {name}"),
                )
            };
            Ok((
                MappableField::ALL.into_iter().find(|field| field.name() == name).ok_or_else(invalid_setting)?,
                from.to_owned(),
            ))
        };
        let attributes = parse_pairs(source, source_setting::ATTRIBUTES)?
            .into_iter()
            .map(|(name, rest)| parse_attribute_mapping(source, name, rest));
        Ok(Self {
            profile: parse_pairs(source, source_setting::PROFILE)?
                .into_iter()
                .map(parse_field)
                .collect::<Result<_, _>>()?,
            attributes: attributes.collect::<Result<_, _>>()?,
            rule: optional_setting(source_setting::REQUIRE)
                .map(AdmissionRule::parse)
                .transpose()
                .map_err(|reason| InvalidSettingError::new(source_setting::REQUIRE, reason))?,
            include: compile_pattern(source_setting::GROUPS_INCLUDE)?,
            exclude: compile_pattern(source_setting::GROUPS_EXCLUDE)?,
            group_map: GroupMapLine::parse_all(source)?,
            source: source.clone(),
        })
    }

    /// Returns the identity source.
    #[must_use]
    pub const fn source(&self) -> &SourceConfig {
        &self.source
    }

    /// Returns the name of every attribute or claim that the mapping reads.
    #[must_use]
    pub fn referenced_names(&self) -> BTreeSet<&str> {
        let name_settings = [
            source_setting::ID_FROM,
            source_setting::USER_NAME_FROM,
            source_setting::GROUPS_FROM,
            source_setting::ASSURANCE_FROM,
            source_setting::HOME_ORGANIZATION_FROM,
            source_setting::LOGIN_ATTRIBUTES,
        ];
        let mut names: BTreeSet<&str> =
            name_settings.into_iter().flat_map(|setting| self.source.items(setting)).collect();
        names.extend(self.profile.iter().map(|(_, from)| from.as_str()));
        names.extend(self.attributes.iter().map(|mapping| mapping.source_attribute.as_str()));
        names.extend(self.rule.iter().flat_map(AdmissionRule::referenced_names));
        names
    }

    /// Returns the names of the claims for the email address and for the admission rule.
    pub(crate) fn essential_names(&self) -> impl Iterator<Item = &str> {
        let email = self.profile.iter().filter(|(field, _)| *field == MappableField::Email);
        email.map(|(_, from)| from.as_str()).chain(self.rule.iter().flat_map(AdmissionRule::referenced_names))
    }

    /// Returns the names of the claims on which a user's identity or access depends.
    #[must_use]
    pub fn access_claim_names(&self) -> BTreeSet<&str> {
        let settings = [source_setting::ID_FROM, source_setting::ASSURANCE_FROM];
        let mut names: BTreeSet<&str> = settings.into_iter().flat_map(|setting| self.source.items(setting)).collect();
        names.extend(self.rule.iter().flat_map(AdmissionRule::referenced_names));
        if self.is_authoritative() {
            names.extend(self.source.items(source_setting::GROUPS_FROM));
            names.extend(self.attributes.iter().map(|mapping| mapping.source_attribute.as_str()));
        }
        names
    }

    /// Returns whether the groups claim is expected but absent.
    #[must_use]
    pub fn is_groups_claim_missing(&self, source_attributes: &SourceAttributes) -> bool {
        let claim = self.source.text(source_setting::GROUPS_FROM);
        self.is_authoritative()
            && !claim.is_empty()
            && source_attributes.groups.is_none()
            && source_attributes.claims.get_all(claim).is_none()
    }

    /// Returns whether groups and attributes come from the source's own claims, not from SCIM or an endpoint.
    #[must_use]
    pub fn is_authoritative(&self) -> bool {
        !self.source.is_on(source_setting::SCIM) && !self.source.has_endpoint()
    }

    /// Maps a source's attributes to a user. A user who does not satisfy the admission rule is inactive.
    ///
    /// # Errors
    /// See [`MappingError`].
    pub fn map_user(&self, source_attributes: &SourceAttributes) -> Result<MappedUser, MappingError> {
        let source = &self.source;
        let claims = &source_attributes.claims;
        let id_from = source.text(source_setting::ID_FROM);
        let id = source_attributes
            .id
            .as_deref()
            .or_else(|| claims.first(id_from))
            .or_else(|| source.items(source_setting::ID_FROM).find_map(|name| claims.first(name)));
        let id = id.filter(|id| woad_identity::text::validate(id, 1, limits::TEXT).is_ok());
        let external_id = id.ok_or_else(|| MappingError::MissingId(id_from.to_owned()))?.to_owned();
        let login =
            source.items(source_setting::USER_NAME_FROM).find_map(|name| claims.first(name)).unwrap_or(&external_id);
        let mut user = MappedUser {
            login: to_single_line(login, limits::TEXT),
            external_id,
            active: !source_attributes.disabled && self.rule.as_ref().is_none_or(|rule| rule.evaluate(claims)),
            ..MappedUser::default()
        };
        if !source.is_on(source_setting::SCIM) {
            let is_verified =
                claims.first("email_verified").map(|source_attributes| source_attributes.eq_ignore_ascii_case("true"));
            let is_verified = is_verified.unwrap_or_else(|| source.is_on(source_setting::TRUST_ADDRESSES));
            user.profile = Some(MappedProfile::from_claims(&self.profile, claims, is_verified, &mut user.notes));
            user.assurance = map_assurance(source.text(source_setting::ASSURANCE_FROM), claims, &mut user.notes);
            user.home_organization =
                map_home_organization(source.text(source_setting::HOME_ORGANIZATION_FROM), claims, &mut user.notes);
        }
        if !self.is_authoritative() {
            return Ok(user);
        }
        let map_attribute = |mapping: &AttributeMapping| (mapping.name.clone(), mapping.values(claims));
        user.attributes = Some(build_attributes(self.attributes.iter().map(map_attribute), &mut user.notes));
        let claim = source.text(source_setting::GROUPS_FROM);
        let names = match (&source_attributes.groups, claims.get_all(claim)) {
            (Some(searched), _) => Some(searched.as_slice()),
            (None, _) if claim.is_empty() => Some(&[][..]),
            (None, Some(named)) => Some(named),
            (None, None)
                if [&format!("_claim_names.{claim}"), "hasgroups", GROUPS_LINK]
                    .iter()
                    .any(|name| claims.get_all(name).is_some()) =>
            {
                return Err(MappingError::GroupOverage(claim.to_owned()));
            }
            (None, None) => (source.text(source_setting::GROUPS_ABSENT) != "keep").then_some(&[][..]),
        };
        user.groups = names.map(|names| self.map_groups(names, &mut user.notes));
        if let Some(paths) = &mut user.groups {
            paths.extend(source_attributes.directory_groups.iter().filter_map(|group| self.map_directory_group(group)));
        }
        Ok(user)
    }

    /// Sets a user's groups and attributes from an endpoint's response.
    pub fn apply_endpoint_response(&self, user: &mut MappedUser, response: &EndpointResponse) {
        user.attributes = Some(build_attributes(response.authorizations.clone().into_iter(), &mut user.notes));
        let names: Vec<String> = response.groups.iter().map(|group| group.name.clone()).collect();
        user.groups = Some(self.map_groups(&names, &mut user.notes));
    }

    fn map_groups(&self, names: &[String], notes: &mut Vec<String>) -> Vec<GroupPath> {
        let paths: BTreeSet<GroupPath> = names.iter().flat_map(|name| self.map_group_name(name, notes)).collect();
        if paths.len() > MAX_GROUPS {
            notes.push(format!("the user has {} groups; only the first {MAX_GROUPS} are considered", paths.len()));
        }
        paths.into_iter().take(MAX_GROUPS).collect()
    }

    /// Returns the realm's groups that correspond to a group that has only a name.
    fn map_group_name(&self, name: &str, notes: &mut Vec<String>) -> Vec<GroupPath> {
        let name = name.trim();
        let lines = self.group_map.iter().filter(|line| line.selector == name);
        let mut paths: Vec<GroupPath> = lines.map(|line| GroupPath::Existing(line.target.clone())).collect();
        if paths.is_empty() {
            paths.extend(self.imported_path(name, notes).map(GroupPath::SourceOwned));
        }
        paths
    }

    /// Returns the path to resolve for a directory group, unless the settings rule the group out.
    #[must_use]
    pub fn map_directory_group(&self, group: &Arc<DirectoryGroup>) -> Option<GroupPath> {
        // A line may be bound to the group under a previous name.
        (!self.group_map.is_empty() || self.is_included(&group.name)).then(|| GroupPath::Directory(Arc::clone(group)))
    }

    pub(crate) fn group_map(&self) -> &[GroupMapLine] {
        &self.group_map
    }

    fn is_included(&self, name: &str) -> bool {
        self.include.as_ref().is_none_or(|pattern| pattern.is_match(name))
            && !self.exclude.as_ref().is_some_and(|pattern| pattern.is_match(name))
    }

    /// Returns a group's path below the source's parent group, or `None` if the group is not imported.
    pub(crate) fn imported_path(&self, name: &str, notes: &mut Vec<String>) -> Option<Vec<String>> {
        if !self.is_included(name) {
            return None;
        }
        if let Some(description) =
            lint::detect_personal_data(name).filter(|_| self.source.is_on(source_setting::STRICT_NAMES))
        {
            notes.push(format!("a group was skipped because its name looks like {description}"));
            return None;
        }
        let path = if self.source.kind == SourceKind::Ldap { GroupName::adapt(name) } else { name.to_owned() };
        let leaves = path.split('/').map(str::trim).filter(|leaf| !leaf.is_empty());
        match leaves
            .map(|leaf| GroupName::parse(leaf).map(|leaf| leaf.as_str().to_owned()))
            .collect::<Result<Vec<_>, _>>()
        {
            Ok(leaves) => Some(leaves).filter(|leaves| !leaves.is_empty()),
            Err(invalid) => {
                notes.push(format!("the group {} was skipped: its name {}", to_single_line(name, 80), invalid.reason));
                None
            }
        }
    }
}

impl AttributeMapping {
    fn values(&self, claims: &Claims) -> Vec<String> {
        let apply_transform = |value: String, transform: &ValueTransform| match transform {
            ValueTransform::Lower => value.to_lowercase(),
            ValueTransform::Upper => value.to_uppercase(),
            ValueTransform::Prefix(prefix) => format!("{prefix}{value}"),
        };
        let non_empty = claims.get_all(&self.source_attribute).unwrap_or_default().iter().map(|value| value.trim());
        non_empty
            .filter(|value| !value.is_empty())
            .map(|value| self.transforms.iter().fold(value.to_owned(), apply_transform))
            .collect()
    }
}

/// Builds a user's attributes. Multiple values are sorted, because directories do not preserve order, and joined with
/// commas. An attribute that does not fit is skipped entirely, because a truncated value may mean something else.
fn build_attributes(
    candidates: impl Iterator<Item = (String, Vec<String>)>,
    notes: &mut Vec<String>,
) -> Vec<Attribute> {
    let mut valid = Vec::new();
    for (name, mut values) in candidates.filter(|(_, values)| !values.is_empty()) {
        values.sort();
        let attribute = Attribute { name, value: values.join(","), ..Attribute::default() };
        if valid.len() < limits::ATTRIBUTES && is_valid_attribute(&attribute) {
            valid.push(attribute);
        } else {
            let name = to_single_line(&attribute.name, limits::ATTRIBUTE_NAME);
            notes.push(format!(
                "the attribute {name} was skipped: a user can have at most 100 attributes, with plain names \
                 and values of at most 256 characters"
            ));
        }
    }
    valid
}

/// Returns the domain name of the user's home organisation, if the settings specify a claim for it.
fn map_home_organization(claim: &str, claims: &Claims, notes: &mut Vec<String>) -> Option<String> {
    let received = claims.get_all(Some(claim).filter(|claim| !claim.is_empty())?).unwrap_or_default();
    let domain = received.first().map_or_default(|domain| domain.trim().to_lowercase());
    if let Err(invalid) = (UserPatch { home_organization: Some(domain.clone()), ..UserPatch::default() }).validate() {
        notes.push(format!("{claim} was skipped: it {}", invalid.reason));
        return Some(String::new());
    }
    Some(domain)
}

/// Returns the user's identity assurance values, if the settings specify a claim for them.
fn map_assurance(claim: &str, claims: &Claims, notes: &mut Vec<String>) -> Option<Vec<String>> {
    let received = claims.get_all(Some(claim).filter(|claim| !claim.is_empty())?).unwrap_or_default();
    let values: Vec<String> = received.iter().cloned().collect::<BTreeSet<_>>().into_iter().collect();
    if let Err(invalid) = (UserPatch { assurance: Some(values.clone()), ..UserPatch::default() }).validate() {
        notes.push(format!("{claim} was skipped: it {}", invalid.reason));
        return Some(Vec::new());
    }
    Some(values)
}
