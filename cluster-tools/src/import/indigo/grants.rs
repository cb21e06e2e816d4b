//! Imports refresh tokens, remembered consents and pairwise subjects. The first two identify their user only by user
//! name, which may belong to a different user by now.

use std::collections::BTreeMap;

use woad_admin_api::import::{FormerGrant, MOST_TOKENS, Thing};

use super::super::dump::{Index, Row};
use super::super::{Plan, Verdict};
use super::{Site, digest, person_key};

/// The request parameters that matter for a refresh token. The last three specify audiences.
pub(super) const PARAMETERS: [&str; 4] = ["grant_type", "aud", "audience", "resource"];
const EXCHANGE: &str = "urn:ietf:params:oauth:grant-type:token-exchange";
/// Tolerance in ms for comparing times, which are stored to the second.
const ROUNDING: u64 = 2_000;

/// Accounts by lowercase user name, because the database compares names case-insensitively.
type Names<'a> = BTreeMap<String, Row<'a>>;

/// The tables that link a token to its user and request, indexed by the ID of its authentication holder.
struct Holders<'a> {
    rows: Index<'a>,
    people: Index<'a>,
    scopes: Index<'a>,
    parameters: Index<'a>,
    extensions: Index<'a>,
}

/// Returns the account with this user name, if it already existed at `at_ms`. Zero means that the time is unknown.
fn owner<'a>(names: &Names<'a>, name: &str, at_ms: u64) -> Result<Row<'a>, &'static str> {
    let account = *names.get(&name.to_lowercase()).ok_or("no user has this user name any more")?;
    let is_older = at_ms != 0 && at_ms + ROUNDING < account.time("creationtime");
    if is_older { Err("it is older than the account that now has this user name") } else { Ok(account) }
}

impl<'a> Holders<'a> {
    fn name(&self, token: Row<'_>) -> Option<&'a str> {
        Some(self.people.one(self.rows.one(token.text("auth_holder_id"))?.text("user_auth_id"))?.text("name"))
    }

    fn grant(&self, site: &Site<'_>, names: &Names<'_>, token: Row<'_>) -> Result<FormerGrant, &'static str> {
        let (text, holder) = (token.text("token_value"), token.text("auth_holder_id"));
        if !(text.starts_with("eyJ") && text.ends_with('.')) {
            return Err("it is not an unsigned JWT, as the refresh tokens of the supported versions are");
        }
        let client = site.clients.one(token.text("client_id")).ok_or("its client is not in the dump")?;
        let name = self.name(token).ok_or("it has no user: its client must request a new token")?;
        let said = |all: &Index<'a>, column, names: &[&str]| {
            all.all(holder)
                .iter()
                .filter(|row| names.contains(&row.text(column)))
                .map(|row| row.text("val"))
                .collect::<Vec<_>>()
        };
        let expires_ms = token.time("expiration");
        let life_ms = client.number("refresh_token_validity_seconds").unwrap_or_default().saturating_mul(1000);
        let by_expiry = (expires_ms != 0 && life_ms != 0).then(|| expires_ms.saturating_sub(life_ms).max(1));
        // Prefer the recorded sign-in time, because the client's token lifetime may have changed since.
        let signed_in = said(&self.extensions, "extension", &["AUTH_TIMESTAMP"]).first().and_then(|ms| ms.parse().ok());
        let issued_ms = signed_in.or(by_expiry).unwrap_or_default();
        let account = owner(names, name, issued_ms)?;
        let mut audience = said(&self.extensions, "extension", &["aud"]);
        if audience.is_empty() {
            audience = said(&self.parameters, "param", PARAMETERS.get(1..).unwrap_or_default());
        }
        Ok(FormerGrant {
            person: person_key(account),
            client: client.text("client_id").to_owned(),
            scope: self.scopes.texts(holder, "scope").join(" "),
            expires_ms,
            digest: digest(text),
            audience: audience.first().into_iter().flat_map(|all| all.split_whitespace()).map(str::to_owned).collect(),
            issued_ms: if issued_ms == 0 { account.time("creationtime") } else { issued_ms },
            exchanged: said(&self.parameters, "param", &["grant_type"]).contains(&EXCHANGE),
        })
    }
}

fn refresh_tokens(plan: &mut Plan, site: &Site<'_>, names: &Names<'_>) {
    let of_holder = |table| site.dump.by(table, "owner_id");
    let holders = Holders {
        rows: site.dump.by("authentication_holder", "id"),
        people: site.dump.by("saved_user_auth", "id"),
        scopes: of_holder("authentication_holder_scope"),
        parameters: of_holder("authentication_holder_request_parameter"),
        extensions: of_holder("authentication_holder_extension"),
    };
    let (expired, mut running): (Vec<_>, Vec<_>) =
        site.dump.rows("refresh_token").partition(|row| (1..=site.now_ms).contains(&row.time("expiration")));
    plan.leave("refresh_token", expired.len(), "these have expired");
    running.sort_by_key(|row| std::cmp::Reverse(row.number("id")));
    let (mut counts, mut endless) = (BTreeMap::<String, usize>::new(), 0);
    for row in running {
        let client = site.clients.one(row.text("client_id")).map_or("", |client| client.text("client_id"));
        let (place, what) = (row.place("id"), format!("{}: {client}", holders.name(row).unwrap_or("nobody")));
        let mut is_within = |name: String, most: usize| {
            let count = counts.entry(name).or_default();
            *count += 1;
            *count <= most
        };
        match holders.grant(site, names, row) {
            Ok(grant)
                if grant.exchanged
                    || (is_within(format!("{} {client}", grant.person), MOST_TOKENS.0)
                        && is_within(grant.person.clone(), MOST_TOKENS.1)) =>
            {
                endless += usize::from(grant.expires_ms == 0);
                plan.add((&place, &what), format!("refresh-token:{}", grant.digest), Thing::RefreshToken(grant));
            }
            Ok(_) => plan.refuse(
                (&place, &what),
                format!("only a user's newest {} refresh tokens per client, and {} in total, are kept", MOST_TOKENS.0, MOST_TOKENS.1),
            ),
            Err(why) => plan.refuse((&place, &what), why),
        }
    }
    if endless != 0 {
        plan.say(Verdict::Altered, ("refresh_token", &format!("{endless} without an expiry")), "they expire in 400 days");
    }
}

fn approvals(plan: &mut Plan, site: &Site<'_>, names: &Names<'_>) {
    let scopes = site.dump.by("approved_site_scope", "owner_id");
    let (expired, running): (Vec<_>, Vec<_>) =
        site.dump.rows("approved_site").partition(|row| (1..=site.now_ms).contains(&row.time("timeout_date")));
    plan.leave("approved_site", expired.len(), "these have expired");
    for row in running {
        let (place, what) = (row.place("id"), format!("{}: {}", row.text("user_id"), row.text("client_id")));
        match owner(names, row.text("user_id"), row.time("creation_date")) {
            Ok(account) => {
                let (person, client) = (person_key(account), row.text("client_id").to_owned());
                let (scope, expires_ms) = (scopes.texts(row.text("id"), "scope").join(" "), row.time("timeout_date"));
                let key = format!("approval:{person}:{client}:{}", row.text("id"));
                plan.add(
                    (&place, &what),
                    key,
                    Thing::Approval(FormerGrant { person, client, scope, expires_ms, ..FormerGrant::default() }),
                );
            }
            Err(why) => plan.refuse((&place, &what), why),
        }
    }
}

pub(super) fn add(plan: &mut Plan, site: &Site<'_>) {
    let names: Names<'_> =
        site.dump.rows("iam_account").map(|row| (row.text("username").to_lowercase(), row)).collect();
    refresh_tokens(plan, site, &names);
    approvals(plan, site, &names);
    for row in site.dump.rows("pairwise_identifier") {
        let (person, named) = (format!("person:{}", row.text("sub")), row.text("sector_identifier"));
        let sector = super::clients::host(named).unwrap_or_else(|| named.to_lowercase());
        let key = format!("pairwise:{person}:{sector}");
        plan.add(
            (&row.place("id"), named),
            key,
            Thing::PairwiseSubject { person, sector, subject: row.text("identifier").to_owned() },
        );
    }
}
