// The logged-in user. The page hides actions that the user's role does not allow, but the server enforces the permissions.
import { createContext, useContext } from 'react';
import type { Me } from './api';

export type Role = 'operator' | 'auditor' | 'investor' | 'provider';

export const MeContext = createContext<Me>({
  name: '',
  role: 'auditor',
  of: '',
  expires: '',
  account: '',
  needs_second_factor: false,
});
export const useMe = (): Me => useContext(MeContext);

export const is_staff = (me: Me): boolean => me.role === 'operator' || me.role === 'auditor';
export const is_operator = (me: Me): boolean => me.role === 'operator';
