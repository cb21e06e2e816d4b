//! Whether the `claims` parameter requested a claim for the ID token or for userinfo (OpenID Connect Core §5.5).

/// The differences between an ID token and the one that its scopes alone would give.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct ClaimDestinations {
    /// The claims that were requested for the ID token. The granted scopes must release them.
    #[prost(string, repeated, tag = "1")]
    pub id_token: Vec<String>,
    /// The scopes that were only added to release claims at userinfo.
    #[prost(string, repeated, tag = "2")]
    pub userinfo_scopes: Vec<String>,
}
