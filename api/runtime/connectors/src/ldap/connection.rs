//! A connection to one LDAP server.

use std::time::Duration;

use ldap3::controls::{Control, ControlType, PagedResults};
use ldap3::{Ldap, LdapConnAsync, LdapConnSettings, LdapError, LdapResult, Scope, SearchResult, StdStream};
use tokio::task::JoinSet;
use tokio::time::timeout;
use url::Url;
use woad_identity::text::one_line;
use woad_identity_sources::setting;
use woad_outgoing::{FetchError, Trust};

use super::entry::{Entry, malformed};
use crate::fault::Fault;
use crate::remote::Remote;

/// The ports allowed for directories on the public internet: those of LDAP and of Active Directory's global catalogue.
const USUAL_PORTS: [u16; 4] = [389, 636, 3268, 3269];
/// The timeout of one operation. A page of a large search is the slowest.
const LONGEST: Duration = Duration::from_secs(60);
/// The maximum number of ranges in which the values of one attribute are read. Active Directory returns 1,500 values
/// per range.
const MAX_RANGES: usize = 2000;

/// A bound, encrypted LDAP connection.
pub(crate) struct Connection {
    ldap: Ldap,
    /// The server's URL as it appears in the settings.
    pub(crate) server: String,
    _driver: JoinSet<()>,
}

impl From<LdapError> for Fault {
    fn from(error: LdapError) -> Self {
        match error {
            LdapError::FilterParsing => Self::Answer("a filter can't be read (RFC 4515)".to_owned()),
            LdapError::LdapResult { result } => refused("STARTTLS", &result),
            LdapError::Io { source } => FetchError::from(source).into(),
            _ => FetchError::from(std::io::Error::other("the connection was lost")).into(),
        }
    }
}

fn refused(what: &str, result: &LdapResult) -> Fault {
    let meaning = match result.rc {
        3 => "time limit exceeded",
        4 => "size limit exceeded: allow the bind_dn account to read all entries with paged searches",
        10 => "a referral, which is not followed: check base",
        32 => "no such entry: check base and group_base",
        49 => "wrong bind_dn or bind_password",
        50 => "insufficient rights",
        51 | 52 => "busy or unavailable",
        _ => "refused",
    };
    Fault::Answer(
        format!("{what} ended with result {} ({meaning}) {}", result.rc, one_line(&result.text, 120))
            .trim_end()
            .to_owned(),
    )
}

async fn limited<T>(operation: impl Future<Output = Result<T, LdapError>>) -> Result<T, Fault> {
    Ok(timeout(LONGEST, operation).await.map_err(|_| Fault::Timeout)??)
}

impl Connection {
    /// Connects without binding. An `ldap` URL must support STARTTLS: nothing is ever sent in clear text.
    async fn unbound(remote: &Remote, server: &str) -> Result<Self, Fault> {
        let (outgoing, url) = (remote.outgoing()?, Url::parse(server).map_err(|_| FetchError::Address)?);
        let port = url.port().unwrap_or(if url.scheme() == "ldaps" { 636 } else { 389 });
        let stream = outgoing.connect(url.host_str().unwrap_or_default(), port, &USUAL_PORTS).await?;
        let stream = stream.set_nodelay(true).and_then(|()| stream.into_std()).map_err(FetchError::from)?;
        let tls =
            outgoing.tls(Trust { certificates: remote.source().text(setting::CERTIFICATE), identity: "" }).await?;
        let settings =
            LdapConnSettings::new().set_starttls(true).set_config(tls).set_std_stream(StdStream::Tcp(stream));
        let (connection, ldap) = limited(LdapConnAsync::from_url_with_settings(settings, &url)).await?;
        let mut driver = JoinSet::new();
        // The users of the connection see the error that ended it.
        driver.spawn(async { drop(connection.drive().await) });
        Ok(Self { ldap, server: server.to_owned(), _driver: driver })
    }

    /// Connects and binds with the bind DN.
    pub(crate) async fn open(remote: &Remote, server: &str) -> Result<Self, Fault> {
        let (mut connection, source) = (Self::unbound(remote, server).await?, remote.source());
        let dn = source.text(setting::BIND_DN);
        let password = if dn.is_empty() { "" } else { source.secret(setting::BIND_PASSWORD) };
        let result = limited(connection.ldap.simple_bind(dn, password)).await?;
        if result.rc == 0 { Ok(connection) } else { Err(refused("the bind", &result)) }
    }

    /// Returns whether this is the entry's password, by binding on a separate connection to the same server.
    pub(super) async fn accepts(&self, remote: &Remote, dn: &str, password: &str) -> Result<bool, Fault> {
        if dn.is_empty() || password.is_empty() {
            return Ok(false);
        }
        let result = limited(Self::unbound(remote, &self.server).await?.ldap.simple_bind(dn, password)).await?;
        match result.rc {
            0 => Ok(true),
            // Servers also return these codes for locked and disabled accounts.
            19 | 48 | 49 | 53 => {
                if ["data 532", "data 773"].iter().any(|code| result.text.contains(code)) {
                    tracing::info!(manager = %remote.source().id, "a password has expired and must be changed in the directory");
                }
                Ok(false)
            }
            _ => Err(refused("a user's bind", &result)),
        }
    }

    /// Returns whether the server still responds on this connection.
    pub(super) async fn is_alive(&mut self) -> bool {
        limited(self.ldap.search("", Scope::Base, "(objectClass=*)", ["1.1"])).await.is_ok()
    }

    /// Returns the expiry of the server's certificate in ms, or zero if it is unknown.
    pub(crate) async fn certificate_ends_ms(&mut self) -> u64 {
        let der = limited(self.ldap.get_peer_certificate()).await.ok().flatten().unwrap_or_default();
        let ends = x509_parser::parse_x509_certificate(&der).map(|(_, it)| it.validity().not_after.timestamp());
        ends.ok().and_then(|ends| u64::try_from(ends).ok()).unwrap_or_default().saturating_mul(1000)
    }

    /// Runs a search and, if it succeeds, returns its entries and response controls.
    async fn search(
        &mut self,
        (base, scope): (&str, Scope),
        filter: &str,
        attributes: &[String],
    ) -> Result<(Vec<Entry>, Vec<Control>), Fault> {
        let SearchResult(entries, result) = limited(self.ldap.search(base, scope, filter, attributes)).await?;
        if result.rc != 0 {
            return Err(refused("a search", &result));
        }
        Ok((
            entries.into_iter().map(|entry| Entry::parse(entry.0).ok_or_else(malformed)).collect::<Result<_, _>>()?,
            result.ctrls,
        ))
    }

    /// Fetches the remaining values of attributes that the server returned only in part.
    async fn complete(&mut self, entry: &mut Entry) -> Result<(), Fault> {
        for _ in 0..MAX_RANGES {
            let Some((name, next)) = entry.unfinished.pop() else { return Ok(()) };
            let asked = [format!("{name};range={next}-*")];
            let (parts, _) = self.search((&entry.dn, Scope::Base), "(objectClass=*)", &asked).await?;
            let part = parts.into_iter().next().filter(|part| part.has(&name));
            entry.extend(
                part.ok_or_else(|| Fault::Answer(format!("the values of {name} from index {next} onwards are missing")))?,
            );
        }
        Err(Fault::Answer("an attribute has too many ranges of values".to_owned()))
    }
}

/// A paged subtree search (RFC 2696).
pub(crate) struct Pages<'a> {
    base: &'a str,
    filter: &'a str,
    attributes: &'a [String],
    size: i32,
    /// The paging cookie; `None` after the last page has been read.
    cookie: Option<Vec<u8>>,
}

impl<'a> Pages<'a> {
    pub(crate) fn new(remote: &Remote, (base, filter): (&'a str, &'a str), attributes: &'a [String]) -> Self {
        let size = i32::try_from(remote.source().number(setting::PAGE_SIZE)).unwrap_or(i32::MAX);
        Self { base, filter, attributes, size, cookie: Some(Vec::new()) }
    }

    /// Returns the next page, or `None` once the last page has completed successfully.
    pub(crate) async fn next(&mut self, connection: &mut Connection) -> Result<Option<Vec<Entry>>, Fault> {
        let Some(cookie) = self.cookie.take() else { return Ok(None) };
        connection.ldap.with_controls(PagedResults { size: self.size, cookie });
        let (mut entries, controls) =
            connection.search((self.base, Scope::Subtree), self.filter, self.attributes).await?;
        let paging = controls.iter().find(|control| matches!(control.0, Some(ControlType::PagedResults)));
        self.cookie =
            paging.map(|control| control.1.parse::<PagedResults>().cookie).filter(|cookie| !cookie.is_empty());
        for entry in &mut entries {
            connection.complete(entry).await?;
        }
        Ok(Some(entries))
    }

    /// Reads pages until there are `enough` entries or none remain. Also returns whether more pages remain.
    pub(crate) async fn up_to(
        mut self,
        connection: &mut Connection,
        enough: usize,
    ) -> Result<(Vec<Entry>, bool), Fault> {
        let mut all = Vec::new();
        while all.len() < enough {
            let Some(page) = self.next(connection).await? else { break };
            all.extend(page);
        }
        Ok((all, self.cookie.is_some()))
    }
}
