//! Derives from a schedule the TLS settings of the client or the server. The code under test gets `credentials` and a
//! `server_name`, while an end that the harness provides gets `options`.

use explore::Schedule;

use super::super::contract::Credentials;
use super::config::PeerOptions;
use super::identities::{BANK, Identity, lengthen, renewed_authority};
use super::schedule::{Entry, Lack, Pose, Setup, Side};

/// The TLS settings of one end.
pub struct Settings {
    pub options: PeerOptions,
    pub credentials: Credentials,
    pub server_name: &'static str,
}

impl Settings {
    /// Valid default settings for this side, changed by each entry that concerns it or its peer.
    pub fn of(schedule: &Schedule<Setup, Entry>, side: Side) -> Self {
        let mut options = PeerOptions::default();
        let [usual, untrusted] = match side {
            Side::Client => [Identity::Till, Identity::UntrustedTill],
            Side::Server => [Identity::Bank, Identity::UntrustedBank],
        };
        let mut credentials = usual.credentials();
        let mut server_name = BANK;
        for entry in &schedule.entries {
            match *entry {
                Entry::Poses { who, what } if who == side => options.pose = Some(what),
                Entry::Poses { what: Pose::OtherName { asked }, .. } => server_name = asked,
                Entry::Poses { what: Pose::ExpiredIssuer, .. } => credentials.authorities.push(renewed_authority()),
                Entry::UpdatesKeys { who } if who == side => options.updates_keys = true,
                Entry::Bare { who } if who == side => options.bare = true,
                Entry::ShortChains => {
                    options.short_chain = true;
                    credentials.authorities = credentials.chain.split_off(1);
                }
                Entry::SealsApart { from, bytes } if from == side => options.apart_bytes = bytes,
                Entry::Vouched { who } if who == side => credentials = untrusted.credentials(),
                Entry::Vouched { .. } => options.trusts_strangers = true,
                Entry::Lacks { who, what: Lack::Key } if who == side => credentials.key = b"no key".to_vec(),
                Entry::Lacks { who, what: Lack::Authorities } if who == side => credentials.authorities.clear(),
                Entry::TrustsTwo { who, vouches } if who == side => {
                    // `vouches` is the position of the right authority, 1 or 2. One with the same name and another key
                    // takes the other position.
                    credentials.authorities.insert(2 - vouches, renewed_authority());
                }
                Entry::Gathers { who, count, .. } if who == side => options.together = count as usize,
                Entry::Returns { who } if who == side => options.returns = true,
                Entry::LongCertificates if schedule.setup.is_tested(side) => {
                    credentials.chain.iter_mut().for_each(lengthen);
                    credentials.authorities = vec![renewed_authority()];
                }
                Entry::LongCertificates => options.long_certificate = true,
                _ => {}
            }
        }
        Settings { options, credentials, server_name }
    }
}
