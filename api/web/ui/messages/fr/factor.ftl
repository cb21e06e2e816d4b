# Multi-factor authentication: verification, setup, passkeys, recovery codes and the account's list of factors.
factor-heading = Validation en deux étapes
factor-title = Confirmez que c’est bien vous
factor-text = Le compte { $user } a un second facteur.
factor-code = Code à six chiffres de votre application d’authentification
factor-submit = Confirmer
factor-code-wrong = Ce code est incorrect. Saisissez celui que l’application affiche maintenant et vérifiez l’heure de votre téléphone.
factor-code-used = Ce code a déjà été utilisé. Attendez le suivant.
factor-code-blocked = Après trop de codes incorrects, l’application est bloquée. Utilisez un code de secours ou une clé d’accès, puis changez votre mot de passe : quelqu’un le connaît peut-être.
factor-lost = Appareil perdu ?
factor-ask = Pas de code de secours ? Demandez à { $contact } de retirer vos seconds facteurs.
factor-ask-general = Pas de code de secours ? Demandez à un administrateur chez { $organisation } de retirer vos seconds facteurs.

factor-add = Ajouter un second facteur
factor-add-text = Avec un second facteur, un mot de passe volé ne suffit pas pour se connecter au compte { $user }.
factor-required-text = Pour continuer, le compte { $user } a besoin d’un second facteur.
factor-not-now = Pas maintenant
factor-added = Le second facteur est ajouté.
factor-app = Application d’authentification
factor-app-text = Scannez l’image avec une application d’authentification, puis saisissez le code affiché.
factor-app-replaces = La nouvelle application remplace l’actuelle. Tant que vous n’avez pas saisi son code, l’actuelle reste valable.
factor-app-qr = Code QR pour une application d’authentification
factor-app-key = Ou saisissez cette clé dans l’application :
factor-app-add = Ajouter l’application

factor-email-text = Nous envoyons d’abord un lien à votre adresse e-mail, pour vérifier que ce compte est le vôtre.
factor-email-send = Envoyer le lien
factor-email-sent = Le lien est en route. Ouvrez-le dans ce navigateur dans les dix minutes.
factor-email-too-many = Trop d’e-mails ont été demandés. Réessayez dans une heure.
factor-email-failed = Aucun e-mail ne peut être envoyé à votre adresse pour le moment. Réessayez plus tard ou contactez un administrateur.
factor-email-elsewhere = Ce lien ne fonctionne qu’une fois, pendant dix minutes, et seulement dans le navigateur où vous l’avez demandé. Copiez-le dans ce navigateur, ou connectez-vous ici pour en demander un nouveau.

factor-passkey = Clé d’accès
factor-passkey-text = Votre téléphone, votre ordinateur ou une clé de sécurité. Un faux site ne peut pas s’en servir.
factor-passkey-label = Son nom, par exemple « Portable » (facultatif)
factor-passkey-alone = Me connecter avec elle seule, sans mot de passe
factor-passkey-add = Ajouter une clé d’accès
factor-passkey-use = Utiliser une clé d’accès
factor-passkey-sign-in = Se connecter avec une clé d’accès
factor-passkey-sign-in-text = Avec une clé d’accès ajoutée à votre compte. Votre appareil demande votre code, votre empreinte ou votre visage.
factor-passkey-password = Se connecter avec un mot de passe
factor-passkey-unsupported = Les clés d’accès nécessitent JavaScript et un navigateur qui les prend en charge.
factor-passkey-cancelled = L’opération a été annulée, ou cet appareil ne peut ni trouver ni créer une clé d’accès qui convienne. Vous pouvez réessayer.
factor-passkey-expired = La page est restée ouverte trop longtemps. Veuillez réutiliser votre clé d’accès.
factor-passkey-rejected = Cette clé d’accès n’est pas connue ici, ou ce compte ne peut pas être utilisé.
factor-passkey-not-alone = Cette clé d’accès ne suffit pas à elle seule. Connectez-vous avec votre mot de passe, puis utilisez-la.
factor-passkey-key = Cet appareil crée un type de clé qui n’est pas pris en charge. Utilisez-en un autre, ou une application.
factor-passkey-known = Vous avez déjà ajouté cette clé d’accès.
factor-passkey-too-many = Vous avez atteint le nombre maximal de clés d’accès. Retirez-en une d’abord.
factor-passkey-bad-label = Le nom de la clé d’accès est trop long ou contient des caractères non affichables.

factor-trust-hint = Seulement sur votre propre appareil. Sans effet si vous utilisez un code de secours.
factor-trust = { $days ->
    [one] Faire confiance à ce navigateur pendant { $days } jour
   *[other] Faire confiance à ce navigateur pendant { $days } jours
}

factor-offer-title = Connectez-vous plus vite avec une clé d’accès
factor-offer-text = Votre mot de passe est enregistré et votre session est ouverte. La prochaine fois, votre empreinte, votre visage ou votre code PIN peut suffire.
factor-offer-effect = Une clé d’accès active aussi la validation en deux étapes : votre mot de passe seul ne suffira plus. N’en ajoutez que sur votre propre appareil.

trusted-title = Appareils de confiance
trusted-text = Dans ces navigateurs, vous pouvez vous connecter sans votre second facteur. Certaines applications le demandent quand même.
trusted-none = Aucun appareil de confiance
trusted-how = Lorsque votre second facteur est demandé, vous pouvez faire confiance au navigateur.
trusted-off = Les appareils de confiance ne sont pas disponibles pour votre compte.
trusted-current = Ce navigateur
trusted-added = Ajouté le
trusted-expires = Expire le
trusted-remove = Retirer
trusted-removal = Tous les appareils sont retirés si vous changez de mot de passe ou de seconds facteurs, ou si vous vous déconnectez partout.
trusted-removed = L’appareil n’est plus de confiance.
trusted-unknown = Cet appareil ne fait pas partie de vos appareils de confiance.

factor-recovery-title = Vos codes de secours
factor-recovery-text = Si vous perdez votre appareil, chacun de ces codes le remplace une fois. Imprimez-les ou conservez-les dans un gestionnaire de mots de passe. Ils ne sont affichés que maintenant.
factor-recovery-saved = Je les ai conservés
factor-recovery-download = Télécharger
factor-add-repeated = Ce formulaire a expiré ou a déjà été envoyé. Vérifiez vos seconds facteurs ci-dessous. Si vous n’avez pas conservé vos codes de secours, créez-en de nouveaux.
factor-already-added-title = Vous avez déjà ajouté un second facteur
factor-already-added-text = Le nouvel envoi du formulaire n’a rien changé. Les codes de secours ne sont affichés qu’une fois. Si vous n’avez pas conservé les vôtres, terminez la connexion, puis créez-en de nouveaux dans la rubrique Sécurité de votre compte.
factor-recovery-file = Codes de secours de { $user }, téléchargés le { $day }. Chaque code ne sert qu’une fois.
factor-recovery-code = Code de secours
factor-recovery-submit = Utiliser le code de secours
factor-recovery-wrong = Ce n’est pas l’un de vos codes de secours, ou il a déjà été utilisé.
factor-recovery-left = { $count ->
    [one] Il reste { $count } code de secours.
   *[other] Il reste { $count } codes de secours.
}
factor-renew = Créer de nouveaux codes de secours
factor-renew-title = Créer de nouveaux codes de secours ?
factor-renew-text = Vos codes actuels ne seront plus valables.
factor-renew-outdated = Aucun nouveau code n’a été créé, car la page n’était plus à jour. Si vous venez de conserver de nouveaux codes, ils restent valables. Sinon, créez-en de nouveaux.

factor-none = Vous n’avez pas de second facteur : votre mot de passe suffit pour se connecter à votre place.
factor-alone = suffit seule
factor-remove-title = Retirer ce second facteur ?
factor-remove-text = Vous ne pourrez plus l’utiliser pour vous connecter. Si c’est le dernier, vos codes de secours disparaissent aussi et votre mot de passe seul ouvre votre compte.
factor-removed = Le second facteur est retiré.
factor-last = Un second facteur est obligatoire pour vous. Ajoutez-en un autre avant de retirer celui-ci.
factor-last-passkey = Cette clé d’accès est votre seul moyen de connexion. Ajoutez-en une autre avant de la retirer.
factor-again = Votre connexion est renouvelée. Rien n’a encore été modifié : vous pouvez le faire maintenant.
