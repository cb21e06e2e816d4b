# The organisation's settings: its looks, how people join and leave, what they sign, what mails say.
settings-title = Impostazioni
settings-operator = Deciso dal Suo gestore
settings-saved = Salvato: { $title }.

settings-name = Nome e logo
settings-name-now = In cima a ogni pagina si legge “{ $name }”.
settings-display-name = Come si chiama la Sua organizzazione?
settings-display-name-hint = Questo nome compare in ogni pagina e nelle e-mail.
settings-logo = Logo
settings-logo-file = Immagine
settings-logo-hint = Un file PNG di al massimo 64 KiB. Viene mostrato con un’altezza di 48 pixel.
settings-logo-save = Usa questo logo
settings-logo-remove = Rimuovi il logo
settings-logo-none = Scelga prima un’immagine.
settings-logo-large = Questa immagine è troppo pesante: il massimo è 64 KiB.
settings-logo-side = Questa immagine è troppo larga o troppo alta: il massimo è 2048 pixel.
settings-logo-no-png = Questa non è un’immagine PNG. Quasi tutti i programmi sanno salvarne una.
settings-logo-saved = Ora il Suo logo compare in ogni pagina.
settings-logo-removed = Il logo è stato rimosso.

settings-help = Aiuto e privacy
settings-help-now = A chi cerca aiuto viene indicato { $to }.
settings-help-none = Le pagine non dicono ancora dove trovare aiuto.
settings-support-mail = Indirizzo e-mail per le domande
settings-support-url = Pagina di aiuto
settings-support-url-hint = Le pagine contengono un link verso di essa. Senza, mostrano l’indirizzo e-mail.
settings-privacy-url = Pagina sulla privacy
settings-privacy-url-hint = Spiega che cosa si fa con i dati delle persone. Tutte le pagine contengono un link verso di essa.

settings-joining = Ingresso
settings-registration = Come si ottiene un account?
settings-registration-off = Su invito
settings-registration-off-hint = Nessuno può richiedere un account. È Lei a invitare o aggiungere le persone.
settings-registration-approval = Su richiesta, con la Sua approvazione
settings-registration-approval-hint = Chiunque può richiedere un account, e qualcuno decide.
settings-registration-open = Basta richiederlo
settings-registration-open-hint = Chi conferma un indirizzo e-mail ottiene un account.
settings-requests-mail = Chi va avvisato delle nuove richieste?
settings-requests-mail-hint = Un indirizzo e-mail. Senza, vengono avvisati gli amministratori.
settings-registration-groups = Quali gruppi si possono chiedere insieme all’account?
settings-registration-groups-hint = Nomi completi, separati da virgole: cms, cms/analysis. Anche i responsabili di questi gruppi possono decidere.
settings-default-groups = In quali gruppi entra ogni nuova persona?
settings-groups-hint = Nomi completi, separati da virgole: cms, cms/analysis.
settings-no-groups = A uno di questi nomi non corrisponde alcun gruppo.

settings-fields = Dati richiesti
settings-fields-now = Oltre al nome e all’indirizzo e-mail si chiedono: { $fields }.
settings-fields-none = Si chiedono il nome e l’indirizzo e-mail.
settings-need-hidden = Non richiesto
settings-need-optional = Facoltativo
settings-need-mandatory = Obbligatorio
settings-nickname = Soprannome
settings-notes = Motivo della richiesta (solo per le nuove persone)
settings-certificate = Certificato (solo per le nuove persone)
settings-attribute = Un altro campo
settings-attribute-hint = Un nome a Sua scelta, per esempio orcid. Le persone potranno allora compilarlo.
settings-no-attribute = Esiste già un campo con questo nome, oppure il nome non è possibile.

settings-own = Che cosa modificano da sé le persone
settings-own-now = Nel proprio profilo ciascuno modifica: { $fields }.
settings-own-none = Nessuno modifica il proprio profilo.
settings-own-name = Nome
settings-own-picture = Foto
settings-own-language = Lingua
settings-own-gender = Genere

settings-mails = E-mail
settings-language = Lingua delle e-mail
settings-language-now = Lingua delle e-mail: { $language }, salvo per chi ne ha scelta un’altra.
settings-language-none = Non è stata scelta alcuna lingua. Non è quindi possibile ricevere una nuova password per e-mail.
settings-mail-language = In quale lingua sono le e-mail?
settings-mail-language-hint = Chi ha scelto una lingua nel proprio profilo riceve le e-mail in quella.
settings-no-language = Nessuna: niente nuove password per e-mail
settings-mails-change = Cambia la lingua
settings-mails-texts = Che cosa dicono le e-mail
settings-mails-own = testo Suo
settings-mail-text = Oggetto e testo
settings-mail-text-hint = La prima riga è l’oggetto. Seguono una riga vuota e poi il testo.
settings-mail-fault = Riga { $line }: { $what }
settings-mail-values = Che cosa può contenere il testo
settings-mail-preview = Anteprima
settings-mail-preview-of = Ecco come appare
settings-mail-reset = Torna al testo abituale
settings-mail-saved = Da ora questa e-mail ha il Suo testo.
settings-mail-is-usual = Questa e-mail ha di nuovo il testo abituale.
settings-mail-languages = Lingua di questo messaggio

settings-factor-for = Chi deve avere un secondo fattore
settings-factor-nobody = Nessuno
settings-factor-nobody-hint = Ognuno decide se aggiungerne uno.
settings-factor-administrators = Gli amministratori
settings-factor-administrators-hint = Serve a chi amministra l’organizzazione, le sue persone o le sue applicazioni.
settings-factor-roles = Chiunque abbia un ruolo
settings-factor-roles-hint = Serve a chiunque abbia un ruolo, anche a chi legge o gestisce un gruppo.
settings-factor-everybody = Tutti
settings-factor-everybody-hint = Serve a tutti dal prossimo accesso. I job in corso proseguono.
settings-factor-groups = E i membri di questi gruppi
settings-factor-groups-now = Serve ai membri di alcuni gruppi.
settings-factor-shuts-out = Nessun amministratore ha ancora un secondo fattore. Ne aggiunga prima uno nella pagina del Suo account.
settings-leaving = Uscita
settings-leaving-none = Gli account restano finché qualcuno non li chiude.
settings-membership-now =
    { $days ->
        [one] I nuovi account scadono dopo 1 giorno.
       *[other] I nuovi account scadono dopo { $days } giorni.
    }
settings-unused-now =
    { $days ->
        [one] Chi non accede da 1 giorno riceve un avviso, poi il suo account viene sospeso.
       *[other] Chi non accede da { $days } giorni riceve un avviso, poi il suo account viene sospeso.
    }
settings-removal-now =
    { $days ->
        [one] Gli account scaduti vengono eliminati dopo 1 giorno.
       *[other] Gli account scaduti vengono eliminati dopo { $days } giorni.
    }
settings-membership-days = Dopo quanti giorni scade un nuovo account?
settings-never = Lasci vuoto per mai.
settings-grace-days = Per quanti giorni si può lavorare ancora dopo la scadenza?
settings-grace-days-hint = Un’e-mail avvisa gli interessati. Lasci vuoto per sospendere l’account il giorno stesso.
settings-unused-days = Dopo quanti giorni senza uso viene sospeso un account?
settings-unused-days-hint = Almeno 30. Prima arriva un avviso. Lasci vuoto per mai.
settings-unused-client-days = Dopo quanti giorni senza uso viene sospesa un’applicazione?
settings-removal-days = Dopo quanti giorni viene eliminato un account scaduto?
settings-removal-days-hint = Un’e-mail lo annuncia. Lasci vuoto per mai.
settings-no-days = Scriva un numero intero di giorni possibile qui, oppure nulla.
settings-no-mail = Scriva un indirizzo e-mail.
settings-no-page = Scriva l’indirizzo di una pagina: inizia con https://

settings-rules = Regole d’uso
settings-rules-none = Nessuno deve firmare nulla.
settings-rules-due = Tutti firmano entro il giorno { $day }.
settings-rules-look = Come le vedono le persone
settings-rules-history = Modifiche precedenti
settings-rules-text = Che cosa dicono le regole?
settings-rules-url = Oppure dove si trovano?
settings-rules-url-hint = L’indirizzo di una pagina, al posto del testo o insieme a esso.
settings-rules-days = Per quanti giorni vale una firma?
settings-rules-days-hint = Lasci vuoto se vale finché le regole restano le stesse.
settings-rules-renewal = Quando si firma?
settings-rules-usual = Entro due settimane, se il testo o l’indirizzo è cambiato
settings-rules-stay = Non di nuovo: è solo una correzione
settings-rules-by = Entro un giorno che sceglie Lei
settings-rules-at-once = Subito: nessuno prosegue senza firma
settings-rules-last-day = Ultimo giorno per firmare
settings-rules-last-day-hint = Solo se sceglie un giorno. Per esempio 2027-01-31.
settings-rules-nothing = Scriva le regole, o l’indirizzo a cui si trovano.
settings-rules-long = Questo testo è troppo lungo, o contiene caratteri invisibili.
settings-rules-past = Questo giorno è passato.
settings-rules-early = Sarà possibile quando il Suo gestore avrà completato un aggiornamento.
settings-rules-question = Chiedere a tutti di firmare?
settings-rules-asks = Persone che devono firmare entro il giorno { $day }: { $people }. Fino ad allora non cambia nulla.
settings-rules-stops = Persone che non possono proseguire finché non firmano: { $people }.
settings-rules-shorter-question = Chiedere di nuovo le firme più vecchie?
settings-rules-shorter = Da ora le firme valgono { $days } giorni. Chi ha firmato da più tempo dovrà firmare di nuovo entro il giorno { $day }.
settings-rules-shorter-submit = Chiedi di nuovo le firme più vecchie
settings-rules-preview = Ecco che cosa leggeranno:
settings-rules-submit = Chiedi a tutti di firmare
settings-rules-saved = Le regole d’uso sono state salvate.
settings-rules-remove = Rimuovi le regole
settings-rules-remove-question = Rimuovere le regole d’uso?
settings-rules-remove-words = Nessuno dovrà più firmarle. Se in seguito ne scrive di nuove, tutti firmeranno quelle.
settings-rules-removed = Non ci sono più regole d’uso.

settings-signing-in = Accesso
settings-password-now = Le password hanno almeno { $length } caratteri.
settings-session-now = Senza attività la sessione si chiude dopo { $span }.
settings-clients = Nuove applicazioni
settings-clients-nobody = Solo gli amministratori aggiungono applicazioni.
settings-clients-people = I membri possono aggiungere applicazioni proprie.
settings-clients-anyone = I programmi possono registrarsi da soli.
settings-address = Indirizzo per le applicazioni
settings-voms = VOMS

# Kinds of mail.
settings-letter-forgotten-password = Nuova password
settings-letter-external-sign-in = L’account non ha una password qui
settings-letter-password-changed = La password è stata cambiata
settings-letter-factor-confirm = Conferma dell’aggiunta di un secondo fattore
settings-letter-factors-changed = I secondi fattori sono cambiati
settings-letter-new-browser = Accesso da un nuovo browser
settings-letter-address-confirm = Confermare un nuovo indirizzo
settings-letter-address-changed = L’indirizzo è stato cambiato
settings-letter-account-created = C’è un account per Lei
settings-letter-account-suspended = Un account è stato sospeso
settings-letter-account-restored = Un account è stato riattivato
settings-letter-account-kind = Un account è diventato quello di un programma, o di una persona
settings-letter-client-status = Un’applicazione è stata sospesa o riattivata
settings-letter-registration-confirm = Confermare l’indirizzo per un account
settings-letter-registration-known = Esiste già un account con questo indirizzo
settings-letter-registration-approved = Una richiesta di account è stata approvata
settings-letter-registration-refused = Una richiesta di account è stata rifiutata
settings-letter-registration-similar = Questo account è già Suo?
settings-letter-requests-waiting = Alcune richieste attendono una decisione
settings-letter-group-approved = Ingresso in un gruppo
settings-letter-group-refused = Una richiesta di entrare in un gruppo è stata rifiutata
settings-letter-group-requests-old = Richieste di entrare in gruppi sono in attesa da giorni
settings-letter-membership-ends = L’appartenenza a un gruppo scade presto
settings-letter-memberships-end = L’appartenenza di alcuni membri a un gruppo scade presto
settings-letter-invitation = Invito
settings-letter-invitation-claimed = Qualcuno vuole usare un invito inviato a un altro indirizzo
settings-letter-invitation-allowed = Un invito inviato a un altro indirizzo può essere usato
settings-letter-rules-to-sign = Firmi le regole d’uso
settings-letter-rules-signature-ends = Una firma sotto le regole d’uso scade
settings-letter-account-ends = Un account scade presto
settings-letter-account-in-grace = Un account è scaduto e funziona ancora per qualche giorno
settings-letter-account-unused = Un account non viene usato da molto tempo
settings-letter-account-ended = Un account è scaduto
settings-letter-account-removed = Un account è stato eliminato
settings-letter-client-unused = Un’applicazione non viene usata da molto tempo
settings-letter-client-ended = Un’applicazione è scaduta
settings-letter-ends-waiting = Molti account o applicazioni stanno per scadere
settings-passwords = Password
settings-passwords-everybody-now = Chi ha una password può usarla per accedere.
settings-passwords-administrators-now = Solo gli amministratori accedono con una password conservata qui.
settings-passwords-administrators = Password solo per gli amministratori
settings-passwords-administrators-hint = Gli altri accedono tramite un provider, una directory, una passkey o un certificato.
settings-passwords-hidden = Nascondi il modulo della password
settings-passwords-hidden-hint = La pagina di accesso ha un piccolo link sotto i pulsanti dei provider.
settings-letter-receiver-off = Un destinatario di eventi è stato disattivato
