//! Searches for SAML IdPs by word prefixes in their names, in any language, and in their domains.

use std::collections::{BTreeMap, BTreeSet};

use unicode_normalization::UnicodeNormalization as _;
use unicode_normalization::char::is_combining_mark;
use url::Url;
use woad_identity::text::fold;
use woad_saml::SamlIdp;
use woad_saml::category::HIDE_FROM_DISCOVERY;

/// The maximum number of words used from a query, and the maximum number indexed per IdP.
const MAX_WORDS: (usize, usize) = (8, 200);

/// An IdP as it is shown to users who choose one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct IdpSummary {
    /// The IdP's entity ID.
    pub entity_id: String,
    /// The IdP's display names, by language.
    pub names: Vec<(String, String)>,
    /// The IdP's domain or host, which distinguishes IdPs with the same name.
    pub domain: String,
}

impl IdpSummary {
    /// Creates the summary of an IdP.
    #[must_use]
    pub fn from_idp(idp: &SamlIdp) -> Self {
        let sign_in_host = || Url::parse(idp.any_sign_in_url()).ok()?.host_str().map(str::to_owned);
        let domain = idp.scopes.iter().find(|scope| !scope.starts_with('/')).cloned().or_else(sign_in_host);
        Self {
            entity_id: idp.entity_id.clone(),
            names: idp.names.clone().into_iter().collect(),
            domain: domain.unwrap_or_default(),
        }
    }

    /// Returns the display name in this language, falling back to English and then to any language.
    #[must_use]
    pub fn name(&self, language: &str) -> &str {
        let name_in = |language_code| self.names.iter().find(|(tag, _)| tag.split('-').next() == Some(language_code));
        name_in(language).or_else(|| name_in("en")).or(self.names.first()).map_or(&self.entity_id, |(_, name)| name)
    }
}

/// Splits text into words and removes case and accents, which users omit when they type.
fn tokenise(text: &str) -> Vec<String> {
    let strip_stroke = |c| match c {
        'ø' => 'o',
        'ł' => 'l',
        'đ' => 'd',
        'ı' => 'i',
        other => other,
    };
    let folded: String = fold::word(text).nfd().filter(|c| !is_combining_mark(*c)).map(strip_stroke).collect();
    folded.split(|c: char| !c.is_alphanumeric()).filter(|word| !word.is_empty()).map(str::to_owned).collect()
}

/// An in-memory search index over an identity source's IdPs.
#[derive(Default)]
pub struct IdpSearchIndex {
    /// Each IdP with its words, each word preceded by a space.
    entries: Vec<(IdpSummary, String)>,
    /// The positions in `all` of the IdPs that contain each word.
    by_word: BTreeMap<String, Vec<usize>>,
    entity_hashes: BTreeSet<[u8; 32]>,
}

impl IdpSearchIndex {
    /// Adds an IdP, unless it is hidden or already indexed.
    pub fn insert(&mut self, idp: &SamlIdp) {
        if !self.entity_hashes.insert(super::feeds::hash(&idp.entity_id))
            || idp.categories.iter().any(|category| category == HIDE_FROM_DISCOVERY)
        {
            return;
        }
        let summary = IdpSummary::from_idp(idp);
        let texts = idp.names.values().chain([&summary.domain, &idp.keywords]).chain(&idp.scopes);
        let idp_words: BTreeSet<String> = texts.flat_map(|text| tokenise(text)).take(MAX_WORDS.1).collect();
        let joined = idp_words.iter().flat_map(|word| [" ", word]).collect();
        for word in idp_words {
            self.by_word.entry(word).or_default().push(self.entries.len());
        }
        self.entries.push((summary, joined));
    }

    /// Returns the number of IdPs that users can choose from.
    #[must_use]
    pub const fn count(&self) -> usize {
        self.entries.len()
    }

    fn positions_with_prefix<'a>(&'a self, prefix: &'a String) -> impl Iterator<Item = usize> + 'a {
        let matching_entries =
            self.by_word.range::<String, _>(prefix..).take_while(move |(word, _)| word.starts_with(prefix));
        matching_entries.flat_map(|(_, positions)| positions.iter().copied())
    }

    /// Returns at most `limit` IdPs in which every word of the query is the prefix of a word, with whole-word matches
    /// first. If the query is an email address, only its domain is used, or else the closest parent domain that has
    /// matches.
    #[must_use]
    pub fn find(&self, query: &str, limit: usize) -> Vec<&IdpSummary> {
        let Some((_, domain)) = query.rsplit_once('@') else { return self.find_words(query, limit) };
        let domains = std::iter::successors(Some(domain), |domain| {
            domain.split_once('.').map(|(_, parent)| parent).filter(|parent| parent.trim_end_matches('.').contains('.'))
        });
        let mut results = domains.take(MAX_WORDS.0).map(|domain| self.find_words(domain, limit));
        results.find(|found| !found.is_empty()).unwrap_or_default()
    }

    fn find_words(&self, query: &str, limit: usize) -> Vec<&IdpSummary> {
        let mut query_words = tokenise(query);
        query_words.truncate(MAX_WORDS.0);
        if query_words.is_empty() {
            return self.entries.iter().take(limit).map(|(summary, _)| summary).collect();
        }
        let needles: Vec<String> = query_words.iter().map(|word| format!(" {word}")).collect();
        // Iterate over the lists of all query words in lockstep. Each list contains every match, so the shortest one
        // ends the search.
        let mut iterators: Vec<_> = query_words.iter().map(|word| self.positions_with_prefix(word)).collect();
        let mut results: Vec<&IdpSummary> = Vec::new();
        loop {
            for iterator in &mut iterators {
                let Some((summary, indexed_words)) =
                    iterator.next().and_then(|position| self.entries.get(position)).filter(|_| results.len() < limit)
                else {
                    return results;
                };
                if needles.iter().all(|needle| indexed_words.contains(needle))
                    && !results.iter().any(|candidate| std::ptr::eq(*candidate, summary))
                {
                    results.push(summary);
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn sample_index() -> IdpSearchIndex {
        let mut search = IdpSearchIndex::default();
        for (scope, english, idp_words, category) in [
            ("uzh.example", "University of Zurich", "Universität Zürich", ""),
            ("lodz.example", "University of Lodz", "Uniwersytet Łódzki", ""),
            ("test.example", "University of Tests", "", HIDE_FROM_DISCOVERY),
            ("uzh.example", "From a second source", "", ""),
        ] {
            search.insert(&SamlIdp {
                entity_id: format!("urn:{scope}"),
                names: [("en", english), ("de-ch", idp_words)]
                    .map(|(tag, name)| (tag.to_owned(), name.to_owned()))
                    .into(),
                scopes: vec![scope.to_owned()],
                categories: vec![category.to_owned()],
                ..SamlIdp::default()
            });
        }
        search
    }

    #[test]
    fn idps_are_found_by_any_name_ignoring_case_and_accents() {
        let search = sample_index();
        for (query, expected) in [
            ("ZÜR uni", "uzh.example"),
            ("universitat", "uzh.example"),
            ("lodzki", "lodz.example"),
            ("mira@uzh.example", "uzh.example"),
            ("mira@physics.uzh.example", "uzh.example"),
            ("mira@physics.other.example", ""),
            ("univ of", "uzh.example lodz.example"),
            (" ", "uzh.example lodz.example"),
            ("zurich lodz", ""),
            ("tests", ""),
            ("second", ""),
        ] {
            let domains: Vec<&str> = search.find(query, 9).iter().map(|category| category.domain.as_str()).collect();
            assert_eq!(domains.join(" "), expected, "{query}");
        }
        let first = search.find("uni", 1);
        assert_eq!(
            (first.len(), first[0].name("de"), first[0].name("fr")),
            (1, "Universität Zürich", "University of Zurich")
        );
    }
}
